import { createRule } from './create-rule.js';

const MESSAGE_IDS = {
  'not-connected': 'notConnected',
  'not-initialised': 'notInitialised',
  'second-init': 'secondInit',
  'not-begun': 'notBegun',
  'no-transaction': 'noTransaction',
  ended: 'ended',
  'ended-before': 'endedBefore',
} as const;

export const validOperationOrder = createRule({
  name: 'valid-operation-order',
  meta: {
    docs: {
      description: 'require operations to be called in an order that the producer accepts',
      preset: 'strict',
    },
    messages: {
      notConnected: '{{method}} is called before the producer is connected. Wait for `connect()` first.',
      notInitialised:
        '{{method}} is called before transactions are initialised. Wait for `initTransactions()` first.',
      notBegun:
        '{{method}} is called before the transaction has begun. Call it in the callback of `beginTransaction()`.',
      secondInit: 'Transactions are already initialised on this producer. Call {{method}} only once.',
      noTransaction:
        '{{method}} is called on a transactional producer that has no open transaction. Begin one first.',
      ended:
        '{{method}} is called on a transaction that ended {{at}}. Call it before the end, or begin a new transaction.',
      endedBefore:
        'The next call uses this transaction, which the call before has ended {{at}}. Begin a new transaction in each call.',
    },
  },
  kinds: ['invalid-order'],
  message: ({ detail }) => ({ messageId: MESSAGE_IDS[detail] }),
});
