/* Tells an import of types from one of values, without parsing. */
import { onceByKey } from '../../../support/memoize.ts';
import { perSnapshot, perProject } from '../../project/snapshot.ts';
import { scanFile } from '../../project/file-scan.ts';
import { readSource } from '../../project/file-system.ts';
import { exportersOf } from '../../project/source-files.ts';

const VALUE_DECLARATION = /\b(?:class|const|let|var|function|namespace)\s+([\w$]+)/g;

/** The exported types of a file that are not values too, as an abstract class or an injection token is. */
const pureTypesOf = perSnapshot((file): ReadonlySet<string> => {
  const types = new Set(scanFile(file).exportedTypes);
  const text = types.size > 0 ? (readSource(file) ?? '') : '';
  for (const [, name = ''] of text.matchAll(VALUE_DECLARATION)) types.delete(name);
  return types;
});

const testFor = perProject((importer, root) =>
  onceByKey((file: string): boolean => {
    const types = pureTypesOf(file);
    if (types.size === 0) return false;
    const values = scanFile(importer).imports.flatMap(({ specifier, names }) => {
      const rest = names?.filter((name) => !types.has(name));
      return rest?.length === 0 ? [] : { specifier, names: rest };
    });
    return !exportersOf(values, importer, root).includes(file);
  }),
);

/**
 * Whether `importer` takes only interfaces and type aliases from `file`, with or without `import type`. What
 * `file` merely re-exports does not count.
 */
export const importsOnlyTypes = (importer: string, file: string, root: string): boolean =>
  testFor(importer, root)(file);
