/*
 * Recognises test files by the default patterns of Jest, Vitest, Mocha, Jasmine, node:test, Cypress and
 * NestJS.
 */
import { basename, dirname, relative, sep } from 'node:path';
import { isInside } from './file-system.js';
import { projectRootOf } from './resolution/project-root.js';

const TEST_NAME = /(?:(?:^|[._-])(?:test|spec)|\.(?:tests|e2e|cy))\.[cm]?[jt]sx?$/;
const TEST_FOLDER = /^(?:tests?|spec|e2e|__(?:tests?|mocks|fixtures)__)$/;

export const hasTestName = (file: string): boolean => TEST_NAME.test(basename(file));

export const isTestFolder = (name: string): boolean => TEST_FOLDER.test(name);

const hasTestFolder = (path: string): boolean => path.split(sep).some(isTestFolder);

/**
 * Whether a file is a test, or lies in a folder of tests. Only folders below the project's root and the
 * working directory count, so that a project can itself be kept in a folder named `test`. Both arguments are
 * real paths.
 */
export function isTestFile(file: string, cwd: string): boolean {
  if (hasTestName(file)) return true;
  const folder = dirname(file);
  return (
    hasTestFolder(isInside(cwd, file) ? relative(cwd, folder) : folder) &&
    hasTestFolder(relative(projectRootOf(file, cwd), folder))
  );
}
