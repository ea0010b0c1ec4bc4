/*
 * Finds the routers that cannot affect a route in another file. Without this, the search for a route's error
 * handlers would execute all routers of a large package again for each linted file.
 */
import { lazy, oncePer } from '../../support/memoize.ts';
import { reachableFrom } from '../../support/work-list.ts';
import { MAX_EXECUTED_ROUTERS } from '../coverage-limits.ts';
import { perSnapshot } from '../project/snapshot.ts';
import { readSource } from '../project/file-system.ts';
import { importersOf, sourcesNear } from '../project/package-index.ts';
import { hasComputedImport } from '../project/scan.ts';
import { CREATES_CLIENT, isIndex } from './names/distance.ts';
import { dependenciesOf } from './transaction-files.ts';

const APPLICATION = /\bexpress\(\)|\bnew Koa\b/;
/** Express's `(error, request, response, next)`, or Koa's `await next()`. */
const ERROR_MIDDLEWARE = /\(\s*_?e(?:rr|rror)?\b[^()]*,[^()]*,[^()]*,|\bawait next\(/;

/** Whether a file has a router, but no application, error handler, producer or import of a computed path. */
const hasOnlyRouter = perSnapshot((file): boolean => {
  const text = readSource(file) ?? '';
  return (
    /\bRouter\(/.test(text) &&
    !APPLICATION.test(text) &&
    !ERROR_MIDDLEWARE.test(text) &&
    !CREATES_CLIENT.test(text) &&
    !hasComputedImport(text)
  );
});

const routerCountIn = oncePer((sources: readonly string[]): number => sources.filter(hasOnlyRouter).length);

export function hasManyRouters(file: string, root: string): boolean {
  const sources = sourcesNear(file, root);
  return sources.length > MAX_EXECUTED_ROUTERS && routerCountIn(sources) > MAX_EXECUTED_ROUTERS;
}

/** Whether a route follows the last `.use(`. An error handler would be added after the routes. */
const endsWithRoute = perSnapshot((file): boolean => {
  const text = readSource(file) ?? '';
  return /\.(?:get|post|put|patch|delete)\(\s*['"`]\//.test(text.slice(text.lastIndexOf('.use(') + 1));
});

/**
 * A test of whether a file is a router without an error handler that neither mounts `linted` nor is imported
 * by it.
 *
 * @param mayAffectOtherRoutes - Decides by executing a file, where its text does not tell.
 */
export function otherRoutersOf(
  linted: string,
  root: string,
  mayAffectOtherRoutes: (file: string) => boolean,
): (file: string) => boolean {
  const related = lazy(() => {
    const passesOn = (file: string): boolean => file === linted || hasOnlyRouter(file) || isIndex(file);
    const mounting = reachableFrom([linted], (file) => (passesOn(file) ? importersOf(file, root) : []));
    return new Set([...mounting, ...dependenciesOf(linted, root)]);
  });
  return (file) =>
    hasOnlyRouter(file) && !related().has(file) && (endsWithRoute(file) || !mayAffectOtherRoutes(file));
}

/** The routers that import a file, directly or not, and have a `use()` with which they may mount it. */
export function routersAbove(file: string, root: string): string[] {
  const importers = reachableFrom([file], (imported) => importersOf(imported, root));
  return [...importers].filter((other) => hasOnlyRouter(other) && readSource(other)?.includes('.use('));
}
