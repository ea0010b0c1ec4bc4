import { expect, it } from 'vitest';
import { transactingNamesIn } from '../../../../../src/analysis/project/installed/wrapper-outline.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { compiledByTsc } from '../../../../harness/installed/wrapper.ts';

const BEGIN = '{\n const tx = await producer.transaction();\n }';

const namesIn = (text: string) =>
  transactingNamesIn([new TestProject({ 'a.js': text }).path('a.js')])?.filter(
    (name) => !/transaction|offsets/i.test(name),
  );

it.each([
  [`async function begin() ${BEGIN} export { begin as open };`, ['begin', 'open']],
  [`export class Bus { async run() ${BEGIN} send() {} retry = () => this.run(); }`, ['run', 'retry']],
  [`export const createBus = () => ({ async run() ${BEGIN} });`, ['createBus']],
  [`async function run() ${BEGIN} function send() { throw new Error('Do not run this'); }`, ['run']],
  [`export default async function run() ${BEGIN}`, undefined],
  [`register(async () => ${BEGIN});`, undefined],
])('the names that begin a transaction in %j are %j', (source, expected) => {
  for (const options of [{ target: 'es2016' }, { module: 'es2022' }]) {
    const text = compiledByTsc(source, options);

    expect(namesIn(text)).toEqual(expected);
    expect(namesIn(text.replace(/^ +/gm, ''))).toEqual(expected);
  }
});

it('tells statements apart without semicolons', () => {
  const begin = `const begin = async () => ${BEGIN}\nconst port = 1\n`;

  expect(namesIn(begin)).toEqual(['begin']);
  expect(namesIn(`${begin}register(begin)`)).toBeUndefined();
});
