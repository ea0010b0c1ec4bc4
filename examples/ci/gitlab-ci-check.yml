# .gitlab-ci.yml

kafka-transactions:
  image: node:26
  stage: test
  script:
    # npm 12 needs --allow-git if the plugin is installed from git. With a tarball, remove it.
    - npm ci --allow-git=root
    - npx --no -- kafka-transactions check --format gitlab --output gl-code-quality-report.json
  artifacts:
    when: always
    reports:
      codequality: gl-code-quality-report.json
