import { expect, it } from 'vitest';
import { Choices } from './choices.js';
import { programText } from './program-text.js';
import { dialectOf, distinctPrograms, search, taken } from './search.js';

// `npm run prove` tries as many as asked; continuous integration goes on with it where this ends.
it.each([
  ['kafkajs', 500],
  ['confluent', 40],
  ['platformatic', 30],
  ['rdkafka', 40],
] as const)(
  'generated programs of %s do what the rules report, and nothing else that they speak of',
  { timeout: 900_000 },
  async (client, wanted) => {
    const dialect = dialectOf(client);
    const { differences, runs } = await search(dialect, taken(distinctPrograms(dialect, 20_310, 24), wanted));

    expect(differences.map(({ what, text }) => `${what.join('\n')}\n${text}`)).toEqual([]);
    expect(runs).toBeGreaterThan(wanted * 5);
  },
);

it('counts choices that make the same program once, whichever seed has drawn them', () => {
  const dialect = dialectOf('kafkajs');
  const lists = taken(distinctPrograms(dialect, 1, 8), 2_500);

  expect(new Set(lists.map((list) => programText(new Choices(list), dialect).text)).size).toBe(2_500);
});

it('says so where the choices make no further program', () => {
  expect(() => taken(distinctPrograms(dialectOf('kafkajs'), 1, 4), 100_000)).toThrow(
    /^4 choices make no more/,
  );
});
