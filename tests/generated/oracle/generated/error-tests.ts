import vm from 'node:vm';
import type { ErrorVariant } from '../../../../src/clients/index.ts';
import { errorOf } from '../../../harness/oracle/fakes/error-of.ts';
import type { Dialect } from './dialect.ts';

type Test = (error: unknown) => boolean;

const compiled = new Map<string, Test>();

/** A test of an error called `e`, as a function of the error. */
export function compiledTest(test: string, { client, classes }: Dialect): Test {
  const key = `${client} ${test}`;
  let known = compiled.get(key);
  if (!known) {
    known = vm.compileFunction(`return Boolean(${test});`, ['e'], { contextExtensions: [classes] }) as Test;
    compiled.set(key, known);
  }
  return known;
}

const PLAIN = {};
const answers = new WeakMap<object, Map<string, boolean>>();

/**
 * The result of a test on a client error (or an application error, without `variant`), or on an error that
 * has it as its cause.
 */
export function answerOf(
  test: string,
  dialect: Dialect,
  variant: ErrorVariant | undefined,
  isCause = false,
): boolean {
  const key = `${isCause} ${dialect.client} ${test}`;
  let known = answers.get(variant ?? PLAIN);
  if (!known) answers.set(variant ?? PLAIN, (known = new Map<string, boolean>()));
  let answer = known.get(key);
  if (answer === undefined) {
    const error = variant ? errorOf(dialect.client, variant) : new Error('the application');
    const tested = isCause ? new Error('failed', { cause: error }) : error;
    known.set(key, (answer = compiledTest(test, dialect)(tested)));
  }
  return answer;
}
