/*
 * Recognises test files by the default patterns of Jest, Vitest, Mocha, Jasmine, node:test, Cypress and
 * NestJS.
 */
import { basename, dirname, relative, sep } from 'node:path';
import { withoutAllComments } from './scan.ts';
import { isInside } from './file-system.ts';
import { projectRootOf } from './resolution/project-root.ts';

const TEST_NAME = /(?:(?:^|[._-])(?:test|spec)|\.(?:tests|e2e|cy))\.[cm]?[jt]sx?$/;
const TEST_FOLDER = /^(?:tests?|spec|e2e|__(?:tests?|mocks|fixtures)__)$/;

/** People also give these names, such as `test.ts` and `kafka-test.js`, to their scratch files. */
const SCRATCH_NAME = /(?:^|[_-])test\.[cm]?[jt]sx?$/;
const TEST_IMPORT =
  /\b(?:from|import|require)[\s(]*['"](?:(?:node|bun):test|(?:node:)?assert|@jest|@playwright|@japa|@hapi\/lab|@nestjs\/testing|vitest|mocha|jasmine|qunit|ava|tape?|uvu|chai|should|sinon|supertest)['"/]/;
/** Not `pattern.test(text)`, or the `test()` with which a script calls its own function. */
const TEST_CALL =
  /(?<![\w$.])(?:(?:describe|suite|it|(?:Deno\.|QUnit\.)?test)(?:\.\w+)*\(\s*['"`[]|(?:describe|expect|assert\w*|(?:before|after)(?:Each|All))\(|(?:assert|jest|vi)\.\w)/;

const usesTestFramework = (code: string): boolean => TEST_IMPORT.test(code) || TEST_CALL.test(code);

export const hasTestName = (file: string): boolean => TEST_NAME.test(basename(file));

export const isTestFolder = (name: string): boolean => TEST_FOLDER.test(name);

const hasTestFolder = (path: string): boolean => path.split(sep).some(isTestFolder);

/**
 * Whether a file is a test, or lies in a folder of tests. Only folders below both the project's root and the
 * working directory count, so that a project can itself be kept in a folder named `test`. `file` and `cwd`
 * are real paths.
 */
export function isTestFile(file: string, text: string, cwd: string): boolean {
  const mayBeScratch = SCRATCH_NAME.test(basename(file));
  if (mayBeScratch ? usesTestFramework(withoutAllComments(text)) : hasTestName(file)) return true;

  const folder = dirname(file);
  return (
    hasTestFolder(isInside(cwd, file) ? relative(cwd, folder) : folder) &&
    hasTestFolder(relative(projectRootOf(file, cwd), folder))
  );
}
