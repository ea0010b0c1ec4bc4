/**
 * The categories of KIP-1050, in its order, and what each requires of the application.
 * Source: KIP-1050, "Public Interfaces" (base exceptions) and the handling of each, in this project's words.
 */
export const CATEGORIES = [
  'producer-retriable',
  'producer-refresh-retriable',
  'producer-abortable',
  'application-recoverable',
  'invalid-configuration',
] as const;

export type Category = (typeof CATEGORIES)[number];

/** The categories that the producer retries by itself. */
export const RETRIABLE_CATEGORIES: readonly Category[] = ['producer-retriable', 'producer-refresh-retriable'];

export interface CategoryDoc {
  /** The KIP's heading for the category. */
  readonly title: string;
  /** The Java exception that stands for the category in an `instanceof`. */
  readonly baseException: string;
  /** What the application has to do, in one sentence. */
  readonly duty: string;
  /** Whether the producer can be used afterwards. */
  readonly producerAfter: string;
}

export const CATEGORY_DOCS: Readonly<Record<Category, CategoryDoc>> = {
  'producer-retriable': {
    title: 'Producer-Retriable',
    baseException: 'RetriableException',
    duty: 'Let the producer retry. If its retries run out inside a transaction, abort the transaction.',
    producerAfter: 'usable',
  },
  'producer-refresh-retriable': {
    title: 'Producer-Retriable (refresh metadata and retry)',
    baseException: 'RefreshRetriableException',
    duty: 'Let the producer refresh its metadata and retry. If that fails inside a transaction, abort the transaction.',
    producerAfter: 'usable',
  },
  'producer-abortable': {
    title: 'Producer-Abortable',
    baseException: 'TransactionAbortableException',
    duty: 'Abort the transaction, roll back the state that belongs to it, and begin again. Closing the producer is also allowed.',
    producerAfter: 'usable after the abort',
  },
  'application-recoverable': {
    title: 'Application-Recoverable',
    baseException: 'ApplicationRecoverableException',
    duty: 'Close the producer and restart from the last known good state. An abort is not enough, because the state of the partitions is unknown.',
    producerAfter: 'unusable: close it and create another',
  },
  'invalid-configuration': {
    title: 'Invalid-Configuration',
    baseException: 'InvalidConfigurationException',
    duty: 'Report the error. No retry succeeds until the configuration is changed.',
    producerAfter:
      'the same operation fails again; unusable if the cluster or the transactional id is not authorised, or the version is unsupported',
  },
};
