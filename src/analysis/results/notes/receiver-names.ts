/* Guesses from the text of a project which variables and fields hold the objects of a module. */
import { parse } from 'node:path';
import { onceByKey, oncePer } from '../../../support/memoize.ts';
import type { IrModule } from '../../ir/instructions.ts';
import { scanFile } from '../../project/file-scan.ts';
import { readSource } from '../../project/file-system.ts';
import { importersOf } from '../../project/package-index.ts';
import { perSnapshot } from '../../project/snapshot.ts';

/** `event_bus`, `eventBus` and `EventBus` are one name. */
const normalised = (name: string): string => name.toLowerCase().replaceAll(/[^a-z\d]/g, '');

/** The names in each part of a file between line ends, commas and semicolons, without those in strings. */
const declarationsIn = perSnapshot((file): string[][] =>
  (readSource(file) ?? '')
    .replaceAll(/'.*?'|".*?"/g, '')
    .split(/[\n,;]/)
    .map((part) => part.match(/[\w$]+/g)?.map(normalised) ?? []),
);

/** The names of a module, of its classes, and of their interfaces and base classes. */
const typeNamesOf = ({ file, functions }: IrModule): string[] =>
  [
    parse(file).name,
    ...functions.flatMap(({ kind, name }) => (kind === 'constructor' && name ? name : [])),
    ...scanFile(file).derivedClasses.flatMap(({ bases }) => bases),
  ].map(normalised);

/** The names that a file gives to a module's objects: `events` in `events: Bus` or `events = new Bus()`. */
const receiverNamesOf = oncePer((module: IrModule) => {
  const types = typeNamesOf(module);
  return onceByKey((file: string): ReadonlySet<string> => {
    const declarations = declarationsIn(file).filter((names) => types.some((type) => names.includes(type)));
    return new Set([...types, ...declarations.flat().filter((name) => name !== 'this')]);
  });
});

/** Whether the receiver of a call in `file` is named like the objects of a module. */
export function isReceiverOf(module: IrModule, receiver: string, file: string, root: string): boolean {
  const declaring = [file, module.file, ...importersOf(module.file, root)];
  return declaring.some((other) => receiverNamesOf(module)(other).has(normalised(receiver)));
}
