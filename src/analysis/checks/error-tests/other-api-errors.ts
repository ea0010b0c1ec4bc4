/* The errors that a client raises for its admin API or its consumers. The profiles list only a producer's. */
import { LIBRDKAFKA_CODES } from '../../../clients/codes/librdkafka.ts';
import { profileOf, type ClientId } from '../../../clients/index.ts';
import type { Question } from './tested-properties.ts';

/** Parts of the names of those errors' classes, and of librdkafka's local codes for them. */
const CLASSES =
  /Aggregate|Create|Delete|Alter|Group|Member|Offset|Assignment|Rebalance|Deserialization|PartialMessage/;
const LOCAL_CODES = /PARTITION_EOF|ASSIGN|REVOKE|MAX_POLL|OFFSET|GROUP|DESERIALIZATION/;

/** Whether a test names one of them, as `error instanceof KafkaJSAggregateError` does. */
export function asksForOtherApi({ property, expected }: Question, client: ClientId): boolean {
  if (property === 'code') {
    return Object.entries(LIBRDKAFKA_CODES).some(
      ([name, code]) => code === expected && LOCAL_CODES.test(name),
    );
  }
  return (
    (property === 'instanceof' || property === 'name') &&
    String(expected) in profileOf(client).errorClasses &&
    CLASSES.test(String(expected))
  );
}
