import { expect, it } from 'vitest';
import { importsIn } from '../../../../src/analysis/project/import-scan.ts';

const importsOf = (...lines: string[]) =>
  importsIn(`/**\n${lines.map((line) => ` * ${line}\n`).join('')} */\nrequire('./last');`).imports.slice(
    0,
    -1,
  );

it.each([
  'Known as a "temporary import".',
  "The rows come from './index'.",
  "@example const app = require('..');",
  "@returns {object} the same as import('./app') gives",
])('the JSDoc prose %s is no import', (prose) => {
  expect(importsOf('@param {string} id', prose)).toEqual([]);
});

it.each([
  [["@type {import('./bus').Bus}"], undefined],
  [["@param bus {import('./bus').Bus}"], undefined],
  [
    ["The service's parts.", '@param {{ options: { id: string },', 'bus: import("./bus").Bus }} parts'],
    undefined,
  ],
  [
    ['@import {', 'Bus, Event', "} from './bus'"],
    ['Bus', 'Event'],
  ],
])('the JSDoc type %j is an import', (lines, names) => {
  expect(importsOf(...lines)).toEqual([{ specifier: './bus', names }]);
});
