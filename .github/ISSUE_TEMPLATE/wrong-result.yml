name: Wrong result
description: A false report, a missed mistake, or a fix or advice that does harm
body:
  - type: textarea
    id: program
    attributes:
      label: Program
      description: The smallest program that shows it, including its imports and the code that creates the producer. Remove any credentials.
      render: typescript
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: Output
      description: What `kafka-transactions check FILE` prints. For a missed mistake, add `kafka-transactions explain FILE`.
      render: text
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What did you expect, and why?
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of this plugin, your Kafka client, and ESLint or oxlint if you use one.
    validations:
      required: true
