# .gitlab-ci.yml

eslint:
  image: node:26
  stage: test
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  cache:
    - key:
        files: [package-lock.json]
      paths: [.npm/]
    - key: eslint
      paths: [.cache/eslint/]
  script:
    # npm 12 needs --allow-git if the plugin is installed from git. With a tarball, remove it.
    - npm ci --allow-git=root --cache .npm --prefer-offline
    - npx eslint . --cache --cache-strategy content --cache-location .cache/eslint/ --format gitlab
  artifacts:
    when: always
    reports:
      # The formatter reads in this file where the report belongs.
      codequality: gl-code-quality-report.json
