import { readFileSync } from 'node:fs';
import path from 'node:path';
import { Ajv2020 } from 'ajv8/dist/2020.js';
import { expect } from 'vitest';
import type { HandlingMap } from '../../../../src/cli/map/handling-map.ts';
import { invoked } from '../../../harness/invoked.ts';

const schema = readFileSync(
  path.join(import.meta.dirname, '../../../../docs/handling-map.schema.json'),
  'utf8',
);
const validate = new Ajv2020({ allErrors: true, strictTypes: false }).compile(JSON.parse(schema) as object);

interface MapJson {
  readonly complete: boolean;
  readonly files: readonly HandlingMap[];
}

/** The output of `map --json` for one file, checked against the schema. */
export async function mapJson(file: string, folder: string): Promise<MapJson> {
  const { out, err } = await invoked(['map', '--json', file], folder);
  const json: unknown = JSON.parse(out);
  validate(json);
  expect([err, validate.errors]).toEqual(['', null]);
  return json as MapJson;
}
