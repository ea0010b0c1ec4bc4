/**
 * The Java superclasses of rows that are not rows themselves, each with its own superclass.
 * Source: KIP-1050, "Public Interfaces"; `InvalidMetadataException` and `OutOfOrderSequenceException`'s place
 * from Apache Kafka's `org.apache.kafka.common.errors`.
 */
export const BASE_EXCEPTIONS = {
  ApiException: 'KafkaException',
  RetriableException: 'ApiException',
  RefreshRetriableException: 'RetriableException',
  InvalidMetadataException: 'RefreshRetriableException',
  ApplicationRecoverableException: 'ApiException',
  InvalidConfigurationException: 'ApiException',
  AuthorizationException: 'InvalidConfigurationException',
} as const;

export type BaseException = keyof typeof BASE_EXCEPTIONS;
