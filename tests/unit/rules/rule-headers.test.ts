/* The header of each rule's file lists the checks that report its kinds of findings. */
import { existsSync, readFileSync } from 'node:fs';
import { globSync } from 'tinyglobby';
import { expect, it } from 'vitest';
import { rules } from '../../../src/rules/index.ts';

const ANALYSIS = new URL('../../../src/analysis/', import.meta.url);

const CHECKS = globSync('checks/*/*.ts', { cwd: ANALYSIS });

it.each(Object.values(rules))('$name names its checks', ({ name, kinds }) => {
  const [header = ''] = readFileSync(new URL(`../rules/${name}.ts`, ANALYSIS), 'utf8').split('*/');
  const listed = Array.from(header.matchAll(/^ \* - (.+)$/gm), ([, file = '']) => file);
  const reporting = CHECKS.filter((file) =>
    kinds.some((kind) => readFileSync(new URL(file, ANALYSIS), 'utf8').includes(`kind: '${kind}'`)),
  );

  expect(listed).not.toEqual([]);
  expect(listed.filter((file) => !existsSync(new URL(file, ANALYSIS)))).toEqual([]);
  expect(listed.filter((file) => CHECKS.includes(file)).sort()).toEqual(reporting.sort());
});
