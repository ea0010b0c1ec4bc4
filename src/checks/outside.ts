/* While a transaction is open, a record is sent past it or offsets are committed through the consumer. */
import { type Check } from './check.js';
import { divergence } from './places.js';

export const outside: Check = ({ report }) => ({
  called({ method, client, producer, invocation: { state, site } }) {
    const isSend =
      method.membership === 'outside' || method.membership === 'rejects' || method.role === 'outside-send';
    if (!isSend && method.role !== 'consumer-commit') return;
    for (const session of state.sessions) {
      if (
        session.phase !== 'open' ||
        session.isClosed ||
        !session.begin ||
        (isSend && session.producer !== producer) ||
        state.errors.length > 0
      )
        continue;
      const detail = isSend ? (method.membership === 'rejects' ? 'rejects' : 'outside') : 'consumer';
      const isCallee = divergence(session.begin, site).caller === session.begin.caller;
      report({
        kind: 'outside',
        detail,
        site: isCallee ? divergence(session.begin, site) : site,
        client,
        operation: isSend ? 'send' : 'sendOffsets',
        call: site,
        offender: site,
        related: session.begin,
      });
    }
  },
});
