/* The libraries that are loaded on first use, since many runs need none of them. */
import { createRequire } from 'node:module';
import type * as GetTsconfig from 'get-tsconfig';
import type ignore from 'ignore';
import type * as JsYaml from 'js-yaml';
import type * as JsoncParser from 'jsonc-parser';
import type * as Minimatch from 'minimatch';
import type * as Re2js from 're2js';
import type * as ResolvePkgMaps from 'resolve-pkg-maps';
import type * as Semver from 'semver';
import type * as Tinyglobby from 'tinyglobby';

interface Libraries {
  'get-tsconfig': typeof GetTsconfig;
  ignore: typeof ignore;
  'js-yaml': typeof JsYaml;
  'jsonc-parser': typeof JsoncParser;
  minimatch: typeof Minimatch;
  re2js: typeof Re2js;
  'resolve-pkg-maps': typeof ResolvePkgMaps;
  semver: typeof Semver;
  tinyglobby: typeof Tinyglobby;
}

export const loadLibrary: <Name extends keyof Libraries>(name: Name) => Libraries[Name] = createRequire(
  import.meta.url,
);
