/* An interface or an abstract class stands for its implementation, if its package has exactly one outside of the tests. */
import { perProject } from './epoch.js';
import { declaredExportsOf, scanFile } from './file-scan.js';
import { importersOf } from './package-index.js';

export interface Implementation {
  readonly file: string;
  /** The name of the class. */
  readonly name: string;
}

const ABSTRACT_TYPE = /(?<=\b(?:interface|type|abstract class) )[\w$]+/g;

/** The implementation of each exported type of a file that has just one, by the type's name. */
export const implementationsIn = perProject((port, root): ReadonlyMap<string, Implementation> => {
  const classes = (scanFile(port).declaresType ? [port, ...importersOf(port, root)] : []).flatMap((file) =>
    scanFile(file).derivedClasses.map((one) => ({ ...one, file })),
  );
  const types = classes.length > 0 ? (declaredExportsOf(port).match(ABSTRACT_TYPE) ?? []) : [];
  return new Map(
    types.flatMap((type) => {
      const [only, another] = classes.filter(({ bases }) => bases.includes(type));
      return only && !another ? [[type, { file: only.file, name: only.name }] as const] : [];
    }),
  );
});
