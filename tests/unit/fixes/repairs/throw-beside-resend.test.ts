/* A handler that resends and swallows is fixed in two steps. */
import { expect, it } from 'vitest';
import { javaTransaction, mainRulesIn, RESEND } from '../../../harness/main-rules.ts';
import { offersOf } from '../../../harness/offered.ts';

const AGAIN = 'await producer.send(record); await producer.commitTransaction();';
const IF = `if (e instanceof TimeoutException) { ${AGAIN}`;
const SWITCH = `switch (e.name) { case 'TimeoutException': ${AGAIN} break;`;
const squeezed = (code = ''): string => code.replaceAll(/\s+/g, ' ');

it.each([
  [`${IF} } else { console.error(e); }`, `${IF} } else { console.error(e); throw e; }`],
  [`${IF} }`, `${IF} } else { throw e; }`],
  [`${IF} return; } console.error(e);`, `${IF} return; } console.error(e); throw e;`],
  [`${SWITCH} default: console.error(e); }`, `${SWITCH} default: console.error(e); throw e; }`],
  [`${SWITCH} default: console.error(e); break; }`, `${SWITCH} default: console.error(e); throw e; }`],
  [`${SWITCH} }`, `${SWITCH} default: throw e; }`],
])('first throws in the default of `%s`', (before, after) => {
  const [first] = offersOf(javaTransaction(before), 'program.js', /recoverable/);
  const [second] = offersOf(first?.output ?? '', 'program.js', /send-retry/);

  expect(first?.summary).toMatch(/^\w+: Rethrow `e`\./);
  expect(squeezed(first?.output)).toBe(squeezed(javaTransaction(after)));
  expect(mainRulesIn(first?.output ?? '')).toEqual([RESEND]);
  expect(second && mainRulesIn(second.output)).toEqual([]);
});

it.each([
  ['skip the end of the handler', `${IF} } else { console.error(e); } console.log('done');`],
  ['throw after a commit that falls through', `${SWITCH.replace('break;', '')} default: console.error(e); }`],
])('does not %s', (_name, handler) => {
  const code = javaTransaction(handler);

  expect(offersOf(code, 'program.js', /recoverable/).filter(({ output }) => output !== code)).toEqual([]);
});

it('also offers both steps at once, and turns an early return into the throw', () => {
  const code = javaTransaction(
    `if (!(e instanceof TimeoutException)) { console.error(e); return; } ${AGAIN}`,
  );
  const [offer] = offersOf(code, 'program.js', /send-retry/);

  expect(offer?.summary).toMatch(/^editor: Remove the retry, and let every error propagate\./);
  expect(squeezed(offer?.output)).toBe(squeezed(javaTransaction('console.error(e); throw e;')));
});
