/* What the type tests of packages say about a client's error. */

const ANSWERS: ReadonlyMap<string, boolean> = new Map([
  ['lodash:isError', true],
  ['lodash:isObject', true],
  ['es-toolkit:isError', true],
  ['remeda:isError', true],
  ['util:isError', true],
  ['util:isObject', true],
  ['@nestjs/common/utils/shared.utils:isObject', true],
  // It tests for Joi's own ValidationError.
  ['joi:isError', false],
  ['@hapi/joi:isError', false],
]);

/** Undefined if the answer is not known: another package's `isError()` may accept only its own errors. */
export const answerForClientError = (libraryName: string): boolean | undefined =>
  /:is(?:String|Number|Nil)$/.test(libraryName) ? false : ANSWERS.get(libraryName);
