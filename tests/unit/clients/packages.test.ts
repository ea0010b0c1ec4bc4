import { expect, it } from 'vitest';
import { profiles } from '../../../src/clients/index.ts';
import { CLIENT_PACKAGES, isClientPackage } from '../../../src/clients/packages.ts';

it("lists exactly the packages of the profiles' modules", () => {
  const modules = profiles.flatMap((profile) => Object.keys(profile.modules));

  expect(modules.filter((module) => !isClientPackage(module))).toEqual([]);
  expect(modules).toEqual(expect.arrayContaining([...CLIENT_PACKAGES]));
});

it.each([
  ['npm:kafkajs@2.2.4', true],
  ['npm:@platformatic/kafka@1', true],
  ['kafkajs-snappy', false],
  ['./kafkajs', false],
])('%s is a client: %s', (specifier, expected) => {
  expect(isClientPackage(specifier)).toBe(expected);
});
