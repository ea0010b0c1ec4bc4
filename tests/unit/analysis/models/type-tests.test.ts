import { describe } from 'vitest';
import { ABORT, HERE, itTellsApart, KAFKAJS, twins } from '../../../harness/twins.ts';

const SHARED = `${KAFKAJS} const producer = make(); await producer.connect();`;
const SEND = "tx.send({ topic: 't', messages })";

describe('isError', () => {
  const program = (from: string): string => `${SHARED}
    import { isError } from '${from}';
    export async function publish(messages) {
      const tx = await producer.transaction();
      try { validate(messages); await ${SEND}; } catch (error) { if (!isError(error)) { ${ABORT} throw error; } } ${HERE}
      await tx.commit();
    }`;

  itTellsApart('no-commit-after-failed-send', [
    twins("lodash's test in the place of Joi's", program, 'lodash', 'joi'),
    twins("lodash's test in the place of an unknown one", program, 'lodash', 'validation'),
  ]);
});
