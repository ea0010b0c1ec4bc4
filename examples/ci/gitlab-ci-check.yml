# .gitlab-ci.yml

kafka-transactions:
  image: node:22
  stage: test
  script:
    - npm ci
    - npx kafka-transactions check --format gitlab --output gl-code-quality-report.json
  artifacts:
    when: always
    reports:
      codequality: gl-code-quality-report.json
