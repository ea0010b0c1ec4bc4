// The model-written services of tests/corpus/fixtures. Each is correct, and its slips.json lists edits that
// plant one mistake each.

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { root } from '../root.ts';
import { runCheck, type CheckRun } from './run-check.ts';

interface Slip {
  readonly name: string;
  /** The rule that should report it. */
  readonly rule: string;
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** A service as it is, or with one slip. */
export interface Variant {
  /** `service` or `service+slip`. The paths of its reports start with this. */
  readonly folder: string;
  readonly service: string;
  readonly slip?: Slip;
}

const servicesIn = (folder: string): string[] =>
  readdirSync(path.join(root, 'tests/corpus/fixtures', folder), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);

/** These have as much code around their transactions as a service in production. */
export const LARGE_SERVICES: readonly string[] = servicesIn('large-services');

const sourcesOf = (service: string): string =>
  path.join(
    root,
    'tests/corpus/fixtures',
    LARGE_SERVICES.includes(service) ? 'large-services' : 'services',
    service,
  );

export const VARIANTS: readonly Variant[] = [...servicesIn('services'), ...LARGE_SERVICES].flatMap(
  (service) => {
    const slips = JSON.parse(readFileSync(path.join(sourcesOf(service), 'slips.json'), 'utf8')) as Slip[];
    return [
      { folder: service, service },
      ...slips.map((slip) => ({ folder: `${service}+${slip.name}`, service, slip })),
    ];
  },
);

export function writeVariant({ folder, service, slip }: Variant, parent: string): void {
  cpSync(sourcesOf(service), path.join(parent, folder), { recursive: true });
  if (!slip) return;
  const file = path.join(parent, folder, slip.file);
  const text = readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
  if (!text.includes(slip.from)) throw new Error(`The slip ${folder} does not match ${slip.file}.`);
  writeFileSync(
    file,
    text.replace(slip.from, () => slip.to),
  );
}

/** Checks the variants in one process. Each is a package of its own. */
export async function checkServices(
  build: string,
  variants: readonly Variant[] = VARIANTS,
): Promise<CheckRun> {
  const parent = mkdtempSync(path.join(tmpdir(), 'services-'));
  try {
    for (const variant of variants) writeVariant(variant, parent);
    return await runCheck(build, parent);
  } finally {
    rmSync(parent, { recursive: true });
  }
}
