/* The changes that `check` offers for services. Unlike ESLint's messages, its output has their tiers. */
import path from 'node:path';
import type { CheckResult } from '../../../../../src/cli/check/result.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import type { Service } from './grammar.ts';
import type { Tier } from './promises.ts';

export interface Change {
  readonly tier: Tier;
  readonly rule: string;
  readonly description: string;
  readonly file: string;
  readonly original: Service;
  readonly changed: Service;
}

/** Each change is applied alone, and listed once however many reports offer it. */
export async function changesIn(services: readonly Service[]): Promise<Change[]> {
  const files = services.flatMap((service, index) =>
    Object.entries(service.files).map(([name, text]) => [`${index}/${name}`, text] as const),
  );
  const { code, out, err } = await invoked(
    ['check', '--format', 'json'],
    new TestProject(Object.fromEntries(files)).root,
  );
  if (code > 1) throw new Error(`check has failed: ${err}${out}`);
  const changes = new Map<string, Change>();
  for (const { file: place, rule, message, fix, suggestions } of (JSON.parse(out) as CheckResult).reports) {
    const [original, file] = [services[Number(path.dirname(place))], path.basename(place)];
    const old = original?.files[file];
    if (!original || old === undefined) throw new Error(`No service has the file ${place}`);
    const autofixes = fix ? [{ ...fix, tier: 'autofix', description: message } as const] : [];
    for (const { tier, description, range, text } of [...autofixes, ...suggestions]) {
      const changed = {
        ...original,
        files: { ...original.files, [file]: old.slice(0, range[0]) + text + old.slice(range[1]) },
      };
      changes.set(JSON.stringify([tier, original, changed]), {
        tier,
        rule,
        description,
        file,
        original,
        changed,
      });
    }
  }
  return [...changes.values()];
}
