/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/usage/parallel-sends.ts
 */
import { profileOf } from '../clients/index.ts';
import { sentInTurn } from '../fixes/rules/no-parallel-sends.ts';
import { createRule } from './create-rule.ts';

export const noParallelSends = createRule({
  name: 'no-parallel-sends',
  meta: {
    docs: {
      description: 'disallow overlapping sends with a client that then loses records',
      preset: 'recommended',
    },
  },
  messages: {
    parallel: {
      problem: '{{client}} can lose or duplicate records when sends of one transaction overlap.',
      help: 'Await each {{method}} before you start the next.',
    },
    parallelBefore: {
      problem: '{{client}} before {{safeSince}} loses records when sends of one transaction overlap.',
      help: 'Await each {{method}} before you start the next.',
    },
    topics: {
      problem:
        'With {{client}}, overlapping sends to different partitions fail, because only the first adds its partition to the transaction.',
      help: 'Await each {{method}} before you start the next.',
    },
    offsets: {
      problem:
        '{{client}} sends only the first of the offsets that are added at the same time, so a restart duplicates records.',
      help: 'Await each {{method}} before you start the next.',
    },
  },
  fixes: ['inTurn'],
  kinds: ['parallel-sends'],
  message(finding) {
    if (finding.detail !== 'sequence') return { messageId: finding.detail };
    const { parallelSends } = profileOf(finding.client).behaviour;
    // A string holds for every release of the client. An object names the first release that is safe.
    return typeof parallelSends === 'string'
      ? { messageId: 'parallel' }
      : { messageId: 'parallelBefore', data: parallelSends };
  },
  candidates: sentInTurn,
});
