/* A service whose parts can stand in one file, or each in its own. */
import { TestProject, type Files } from './linted-project.ts';

/** Parts in the order of their dependencies, by file name. An `export` marks what later parts may use. */
export type Parts = Readonly<Record<string, string>>;

const exportsOf = (code: string): string[] =>
  Array.from(code.matchAll(/^export (?:async )?\w+ (\w+)/gm), ([, name = '']) => name);

/** Gives each part a file, and imports the names that it uses from the others. */
export function apart(parts: Parts): Files {
  const importsOf = (file: string, code: string): string[] =>
    Object.entries(parts).flatMap(([other, source]) => {
      const used = exportsOf(source).filter((name) => new RegExp(`\\b${name}\\b`).test(code));
      return other !== file && used.length > 0 ? `import { ${used.join(', ')} } from './${other}'; ` : [];
    });
  return Object.fromEntries(
    Object.entries(parts).map(([file, code]) => [file, importsOf(file, code).join('') + code]),
  );
}

export const joined = (parts: Parts): Files => ({
  'main.js': Object.values(parts)
    .join('\n')
    .replaceAll(/^export /gm, ''),
});

/** The reports of all files, such as `main.js no-futile-retry`. */
export function reportsOn(files: Files): string[] {
  const project = new TestProject(files);
  return Object.keys(files).flatMap((file) => project.lint(file).map((rule) => `${file} ${rule}`));
}
