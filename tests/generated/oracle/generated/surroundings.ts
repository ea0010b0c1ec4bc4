/* The application's code around generated transactions: clean-up, responses, wrappers and callers. */
import type { Choices } from './choices.ts';
import { indented, type Place } from './place.ts';

type Position = 'after-try' | 'after-transaction' | 'in-handler' | 'after-abort';

/** What the program writer asks for besides the transactions. */
export interface Surroundings {
  /** The statements at a position, if any. */
  at(position: Position, place: Place): readonly string[];
  /** A send on the producer, or the same send through a wrapper. */
  wrapped(send: string): string;
  /** The exported function `run`, which leads to a body. */
  entry(body: readonly string[]): readonly string[];
}

const PARAMETERS = 'order, items, next, a, b, kind';

export const BARE: Surroundings = {
  at: () => [],
  wrapped: (send) => send,
  entry: (body) => [`exports.run = async (${PARAMETERS}) => {`, ...indented(body), '};'],
};

/** What the application says once it takes a transaction for aborted. */
export const ANNOUNCEMENT = 'app.announce("aborted")';

/** Adds the topic, which the send of a transaction would then lack. */
const WRAPPER =
  "const channel = { ...producer, send: (record) => producer.send({ topic: 'audit', ...record }) };";

const WORK = `work(${PARAMETERS}, response)`;

/** The bodies of `run`, where the transactions are in a function of their own. */
const CALLERS: readonly [readonly string[], ...(readonly string[])[]] = [
  [`await ${WORK}.catch(() => process.exit(1));`],
  ['try {', `  await ${WORK};`, '} catch (error) {', '  process.exit(1);', '}'],
  [`await ${WORK}.catch(() => process.exit(1));`, "app.release('caller');"],
  ['try {', `  await ${WORK};`, '} catch (error) {', '  app.report(error.message.length > 0);', '}'],
  [`await ${WORK};`, "app.release('caller');"],
  [`${WORK};`],
];

/** The surroundings of a service, as the choices have them. */
export function serviceSurroundings(choices: Choices): Surroundings {
  const caller = choices.once(5) ? undefined : choices.of(CALLERS);
  let releases = 0;
  let hasWrapper = false;
  return {
    at(position, { inner, value }) {
      // The callback for an item need not run once another has failed.
      if (inner && value === 'item') return [];
      if (!choices.once(position === 'after-abort' ? 2 : 4)) return [];
      const release = `app.release(${++releases});`;
      // A helper does not get the response.
      const respond = (status: number): string => (inner ? release : `response.status(${status}).end();`);
      if (position === 'after-try') return [release];
      if (position === 'after-transaction') return [choices.of([release, respond(200)])];
      const announced = position === 'after-abort' ? [`${ANNOUNCEMENT};`] : [];
      return [choices.of([release, respond(500), ...announced])];
    },
    wrapped(send) {
      if (!choices.once(2)) return send;
      hasWrapper = true;
      return send.replace("producer.send({ topic: 'audit', ", 'channel.send({ ');
    },
    entry: (body) => [
      "const app = require('application');",
      ...(hasWrapper ? [WRAPPER] : []),
      ...(caller ? [`async function ${WORK} {`, ...indented(body), '}'] : []),
      `exports.run = async (${PARAMETERS}, response) => {`,
      ...indented(caller ?? body),
      '};',
    ],
  };
}
