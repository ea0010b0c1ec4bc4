import { profileOf } from '../clients/index.js';
import { awaited } from '../fixes/awaited.js';
import { createRule } from './create-rule.js';
import { wordsOf, callPhrase } from './wording.js';

const MESSAGES: Readonly<Record<string, 'neverAwaited' | 'beforeEnd' | 'dropped' | 'unheard'>> = {
  'never-awaited': 'neverAwaited',
  'before-end': 'beforeEnd',
  dropped: 'dropped',
  unheard: 'unheard',
};

export const noFloatingTransactionCall = createRule({
  name: 'no-floating-transaction-call',
  meta: {
    type: 'problem',
    docs: {
      description: 'disallow leaving the promise of a transactional operation to itself',
      preset: 'recommended',
    },
    fixable: 'code',
    hasSuggestions: true,
    schema: [],
    messages: {
      neverAwaited:
        'Nobody waits for the promise of this `{{operation}}`, and when it fails nobody hears of it. Await it, or return it to somebody who does.',
      notYetBegun:
        'Nobody waits for the promise of this `begin`: it is not the transaction yet, and when it fails nobody hears of it. Await it, and go on with what it gives.',
      beforeEnd:
        'The promise of this `{{operation}}` is still pending when the transaction ends on line {{line}}, so that its failure is not heard in time. Await it before that.',
      dropped:
        'The promise of {{call}} is dropped here: nobody waits for it, and when it fails nobody hears of it. Await it, or return it to somebody who does.',
      unheard:
        'Who calls this function later does not take its promise: when {{call}} fails nobody hears of it. Catch the error in the function, and surface it or close the producer.',
      await: 'Await it.',
      awaitAll: 'Await all of the promises.',
      loop: 'Go through the items in a loop that awaits each.',
      makeAsync: 'Await it in an async function.',
      waitThenAbort: 'Wait for it. Nobody aborts the transaction when it fails: do that, too.',
    },
  },
  kinds: ['floating'],
  message(finding) {
    const { client, operation, detail, related, call } = finding;
    const givesHandle = operation === 'begin' && profileOf(client).behaviour.operationsOn === 'handle';
    return {
      messageId:
        detail === 'never-awaited' && givesHandle ? 'notYetBegun' : (MESSAGES[detail] ?? 'neverAwaited'),
      data: { ...wordsOf(finding), call: callPhrase(operation, related ?? call) },
    };
  },
  candidates: awaited,
});
