import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';
import { ESLint, Linter } from 'eslint';
import * as parser from '@typescript-eslint/parser';
import * as espree from 'espree';
import GithubSlugger from 'github-slugger';
import type { Code } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { toString } from 'mdast-util-to-string';
import { globSync } from 'tinyglobby';
import { visit } from 'unist-util-visit';
import tseslint from 'typescript-eslint';
import { describe, expect, it } from 'vitest';
import { parse as parseYaml } from 'yaml';
import testManifest from '../../package.json' with { type: 'json' };
import manifest from '../../../package.json' with { type: 'json' };
import { recipeSource } from '../../../scripts/build/recipe-source.ts';
import { editorPage } from '../../../scripts/docs/editor-picture.ts';
import type { CheckResult } from '../../../src/cli/check/result.ts';
import { CLIENT_RECIPE_NAMES, RECIPE_CLIENTS, RECIPE_PAGES } from '../../../src/cli/recipes.ts';
import plugin from '../../../src/index.ts';
import { CLIENT_MODULES } from '../../../src/settings.ts';
import { linksLeaving } from '../../harness/manual/document-links.ts';
import { changesIn } from '../../harness/manual/documented-changes.ts';
import { invoked } from '../../harness/invoked.ts';
import { project } from '../../harness/temporary-project.ts';
import { parses } from '../../harness/lint.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';
import { exampleFile } from '../../harness/runner/runners.ts';

const root = path.join(import.meta.dirname, '../../..');

const markdownIn = (folder: string): string[] =>
  readdirSync(path.join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.md') && !file.includes('node_modules'))
    .map((file) => path.join(folder, file));

const documents = [
  'README.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  'SECURITY.md',
  '.changeset/README.md',
  'tests/README.md',
  'tests/system/broker/fault-table.md',
  ...markdownIn('docs'),
  ...markdownIn('examples'),
].sort();

const textOf = (file: string): string => readFileSync(path.join(root, file), 'utf8');

interface Block {
  readonly language: string;
  readonly code: string;
  readonly line: number;
  /** The file that it quotes, according to the comment before it. */
  readonly file: string | undefined;
}

interface Document {
  readonly links: readonly { readonly url: string; readonly line: number }[];
  readonly anchors: ReadonlySet<string>;
  readonly blocks: readonly Block[];
  /** Code in the running text. */
  readonly inline: readonly string[];
}

const known = new Map<string, Document>();

function read(file: string): Document {
  let document = known.get(file);
  if (document) return document;
  const links: { url: string; line: number }[] = [];
  const anchors = new Set<string>();
  const blocks: Block[] = [];
  const inline: string[] = [];
  const slugger = new GithubSlugger();
  let quoted: string | undefined;
  visit(fromMarkdown(textOf(file)), (node) => {
    const line = node.position?.start.line ?? 0;
    if (node.type === 'heading') anchors.add(slugger.slug(toString(node)));
    if (node.type === 'link' || node.type === 'image' || node.type === 'definition') {
      links.push({ url: node.url, line });
    }
    if (node.type === 'html') quoted = /^<!-- file: (\S+) -->$/.exec(node.value)?.[1];
    if (node.type === 'inlineCode') inline.push(node.value);
    if (node.type === 'code') {
      blocks.push({ ...blockOf(node), line, file: quoted });
      quoted = undefined;
    }
  });
  known.set(file, (document = { links, anchors, blocks, inline }));
  return document;
}

const blockOf = ({ lang, value }: Code): Pick<Block, 'language' | 'code'> => ({
  language: lang ?? '',
  code: `${value}\n`,
});

/** Why a link is broken; undefined if it works or is external. */
function faultOf(url: string, file: string): string | undefined {
  if (/^[a-z]+:/i.test(url)) return undefined;
  const [target = '', anchor] = url.split('#');
  const place = target === '' ? file : path.join(path.dirname(file), decodeURIComponent(target));
  if (!existsSync(path.join(root, place))) return `${url}: there is no ${place}`;
  if (anchor === undefined || statSync(path.join(root, place)).isDirectory()) return undefined;
  return read(place).anchors.has(anchor) ? undefined : `${url}: ${place} has no heading ${anchor}`;
}

/** TypeScript's parser accepts type annotations in JavaScript, so JavaScript gets ESLint's. */
function parsesAs(language: string, code: string): boolean {
  if (language === 'ts') return parses(code, 'example.ts');
  try {
    espree.parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
    return true;
  } catch {
    return false;
  }
}

function isWellFormed({ language, code }: Block): boolean {
  switch (language) {
    case 'js':
    case 'ts':
      // A block may show only some properties of a configuration.
      return parsesAs(language, code) || parsesAs(language, `({${code}})`);
    case 'json':
      JSON.parse(code);
      return true;
    case 'diff':
      return code
        .trimEnd()
        .split('\n')
        .every((line) => /^[-+ ]/.test(line));
    case 'yaml':
      parseYaml(code);
      return true;
    case 'sh':
      execFileSync('bash', ['-n'], { input: code });
      return true;
    default:
      return ['text', 'groovy', 'sql', 'mermaid'].includes(language);
  }
}

/** The reports on a block, each as `line rule`. */
const reportsOn = ({ code, language }: Block, preset: Linter.Config): string[] =>
  new Linter()
    .verify(
      code,
      [{ files: ['**/*.ts', '**/*.js'], languageOptions: { parser } }, preset],
      exampleFile({ code, language }),
    )
    .map(({ line, ruleId, message }) => `${line} ${ruleId ?? message}`);

/** The reports that a block's `// reports <rule>` comments announce. */
const announcedIn = ({ code }: Block): string[] =>
  code.split('\n').flatMap((line, index) => {
    const rule = /\/\/ reports (\S+)$/.exec(line)?.[1];
    return rule === undefined ? [] : [`${index + 1} kafka-transactions/${rule}`];
  });

describe.each(documents)('%s', (file) => {
  const { links, blocks, inline } = read(file);

  it('has no broken links', () => {
    expect(
      links.flatMap(({ url, line }) => {
        const fault = faultOf(url, file);
        return fault === undefined ? [] : [`line ${line}: ${fault}`];
      }),
    ).toEqual([]);
  });

  it('has code blocks that parse in their language', () => {
    for (const block of blocks) expect(isWellFormed(block), `line ${block.line}`).toBe(true);
  });

  it('quotes files as they are', () => {
    for (const { file: quoted, code, line } of blocks) {
      if (quoted !== undefined) expect(code, `line ${line}`).toBe(textOf(quoted));
    }
  });

  it('names only npm scripts that exist', () => {
    const scripts = [
      ...blocks.filter(({ language }) => language === 'sh').map(({ code }) => code),
      ...inline,
    ].flatMap((code) => [...code.matchAll(/npm run (?:-\S+ )*([\w:-]+)/g)].map(([, script]) => script));
    // The examples have scripts of their own.
    if (!file.startsWith('examples')) {
      expect(scripts.filter((script) => !Object.hasOwn(manifest.scripts, script ?? ''))).toEqual([]);
    }
  });
});

/** The code of a page. A client's page shows only a part of some recipes, so those are put together. */
function programsIn(file: string): Block[] {
  const client = RECIPE_CLIENTS.find((id) => file === `docs/recipes/${RECIPE_PAGES[id]}`);
  return read(file)
    .blocks.filter(({ language }) => /^[jt]s$/.test(language))
    .map((block, index) => {
      const name = CLIENT_RECIPE_NAMES[index];
      return client && name ? { ...block, code: recipeSource(client, name) } : block;
    });
}

describe('the code outside the rule pages', () => {
  const texts = documents.filter(
    (file) => !/^docs\/(?:rules|configuration|reference\/main-rules)|^README/.test(file),
  );

  it.each(texts)('%s gets exactly the announced reports', (file) => {
    const preset = /^docs\/(?:getting-started|recovery|runner|recipes)/.test(file)
      ? plugin.configs.strict
      : plugin.configs.recommended;
    for (const block of programsIn(file)) {
      expect(reportsOn(block, preset), `line ${block.line}`).toEqual(announcedIn(block));
    }
  });

  // A program must not be clean merely because the analysis fails to follow it.
  it("reports the runner's example programs once they send again", () => {
    const blocks = ['Publishing', 'NestJS', 'Consume, transform, produce'].flatMap((heading) =>
      blocksUnder(textOf('docs/runner.md'), heading),
    );

    expect(blocks).toHaveLength(9);
    for (const block of blocks) {
      const code = block.code.replace(SEND, '(async () => { try { await $& } catch { await $& } })()');

      expect(
        reportsOn({ ...block, code, file: undefined }, plugin.configs.strict).join(),
        `line ${block.line}`,
      ).toContain('no-transactional-send-retry');
    }
  });
});

it('no documented command lets npx download another package, or fails on a git URL with npm 12', () => {
  const unsafe = /npx kafka-transactions.*|(?:npx|npm install)(?!.*--allow-git=).*git\+.*/g;
  const pages = documents.filter((file) => file !== 'CHANGELOG.md');

  expect(pages.flatMap((file) => textOf(file).match(unsafe) ?? [])).toEqual([]);
});

const SEND = /(?:transaction|producer)\.(?:send|produce)\((?:[^()]|\(\w*\))*\)/;

describe('README.md', () => {
  const { blocks } = read('README.md');
  const text = textOf('README.md');
  const section = text.slice(text.indexOf('## Three mistakes'), text.indexOf('## Command line'));
  const rules = [...section.matchAll(/\]\(docs\/rules\/(.+?)\.md\)/g)].map(([, rule = '']) => rule);
  const [forJavaScript = '', forTypeScript = '', ...snippets] = blocks
    .filter(({ language }) => language === 'js')
    .map(({ code }) => code);
  const [resend = ''] = snippets;

  /** An ESLint with one of the README's configurations, in a folder with nothing else but these files. */
  function eslintWith(configuration: string, files: Readonly<Record<string, string>>): ESLint {
    const body = configuration.replaceAll(/^import .*/gm, '').replace('export default', '');
    const overrideConfig = runInThisContext(`(kafkaTransactions, tseslint) => ${body.trim()}`) as (
      ...imports: unknown[]
    ) => Linter.Config[];
    return new ESLint({
      cwd: project(files),
      overrideConfigFile: true,
      overrideConfig: overrideConfig(plugin, tseslint),
    });
  }

  it.each([
    ['an empty folder', {}],
    ['a package without a client', { 'package.json': '{ "dependencies": { "express": "5" } }' }],
    ['a package with another API', { 'package.json': '{ "dependencies": { "@platformatic/kafka": "2" } }' }],
    ['a package with callbacks', { 'package.json': '{ "dependencies": { "node-rdkafka": "3" } }' }],
    ['a package with a client', { 'package.json': '{ "dependencies": { "kafkajs": "2" } }' }],
  ])('has a snippet for each main rule, which that rule reports in %s', async (_, files) => {
    const reported = [];
    for (const code of snippets) {
      const [result] = await eslintWith(forJavaScript, { ...files, 'a.js': code }).lintFiles('a.js');
      reported.push(result?.messages.map(({ ruleId }) => ruleId));
    }

    expect(rules).toHaveLength(3);
    expect(reported).toEqual(rules.map((rule) => [`kafka-transactions/${rule}`]));
  });

  it('has a configuration that lints TypeScript and JavaScript', async () => {
    const files = { 'a.js': resend, 'b.ts': resend.replace('record)', 'record: unknown)') };
    const results = await eslintWith(forTypeScript, files).lintFiles(Object.keys(files));

    expect(results.map(({ messages }) => messages.map(({ ruleId }) => ruleId))).toEqual(
      Array(2).fill(['kafka-transactions/no-transactional-send-retry']),
    );
  });

  it('has a first example whose report docs/cli.md shows, up to the marked cut', async () => {
    const { out } = await invoked(['check'], project({ 'orders.js': resend }));
    const [report] = blocksUnder(textOf('docs/cli.md'), 'Reading a report');
    const [shown = '', rest] = report?.code.split('[…]') ?? [];

    expect(shown).toContain(' 1. the send fails');
    expect([out.slice(0, shown.length), rest?.trim()]).toEqual([shown, '']);
  });

  /** The first fix of a program's first report, and the program after it. */
  async function fixOf(code: string): Promise<{ isAutofix: boolean; code: string }> {
    const [result] = await eslintWith(forJavaScript, { 'a.js': code }).lintFiles('a.js');
    const [message] = result?.messages ?? [];
    const { range = [0, 0], text: inserted = '' } = message?.fix ?? message?.suggestions?.[0]?.fix ?? {};
    return {
      isAutofix: message?.fix !== undefined,
      code: code.slice(0, range[0]) + inserted + code.slice(range[1]),
    };
  }

  it.each([
    [0, /(?<=console.warn\(error\);\s+)await .*/, 'throw error;'],
    [1, / +if \(error.retriable\).*\n/, ''],
    [2, /if \(error.type .*?\) /, ''],
  ])('describes the suggestion for mistake %i', async (index, before, after) => {
    const code = snippets[index] ?? '';

    expect(code).toMatch(before);
    expect(await fixOf(code)).toEqual({ isAutofix: false, code: code.replace(before, after) });
  });

  it('shows the restart as an autofix', async () => {
    const changes = changesIn('README.md');

    expect(changes).toHaveLength(1);
    expect(await fixOf(changes[0]?.before ?? '')).toEqual({ isAutofix: true, code: changes[0]?.after });
  });

  async function expectFixed({ before, after }: { before: string; after: string }): Promise<void> {
    expect((await fixOf(before)).code).toBe(after);
    expect(await invoked(['check'], project({ 'a.js': after }))).toMatchObject({ code: 0 });
  }

  it('has two hooks and a CI step that fail on a mistake in TypeScript, even without its parser', async () => {
    const folder = project({
      'a.ts': resend,
      'eslint.config.mjs': forJavaScript.replace(
        manifest.name,
        pathToFileURL(path.join(root, 'dist/index.cjs')).href,
      ),
    });
    const commands = [...text.matchAll(/(?:entry|run): npx --no -- kafka-transactions (.*)/g)];

    expect(commands).toHaveLength(3);
    for (const [, command = ''] of commands) {
      for (const option of [[], ['--preset', 'eslint']]) {
        expect(await invoked([...command.split(' '), ...option, 'a.ts'], folder)).toMatchObject({
          code: 1,
          out: expect.stringContaining('no-transactional-send-retry') as string,
        });
      }
    }
  });

  it('shows the three mistakes that its example command reports', async () => {
    const command = /check examples\S+/.exec(text)?.[0].split(' ') ?? [];
    const { out } = await invoked([...command, '--format', 'json'], root);
    const { reports, notes } = JSON.parse(out) as CheckResult;
    const source = textOf('examples/three-mistakes/src/orders.js');

    expect([reports.map(({ rule }) => rule), notes]).toEqual([rules, []]);
    expect(
      changesIn('examples/three-mistakes/README.md')
        .map(({ before }) => before)
        .join('\n'),
    ).toBe(source);
  });

  it.for(changesIn('examples/three-mistakes/README.md'))(
    'shows the fix of example %#, which then has no report',
    expectFixed,
  );

  it('links to every page of the manual', () => {
    const pages = documents.filter((file) => file.startsWith('docs/'));

    expect(pages.filter((page) => !text.includes(`](${page})`))).toEqual([]);
  });
});

describe('the manual', () => {
  it('links only to files that package.json ships', () => {
    const files = globSync(['README.md', 'LICENSE', ...manifest.files], { cwd: root });

    expect(files).toContain('docs/cli.md');
    expect(linksLeaving(files)).toEqual([]);
  });

  it('has a current editor picture (run npm run docs -- pictures if not)', async () => {
    expect(await editorPage()).toBe(textOf('docs/images/editor.html'));
  });

  it('lists the presets', () => {
    const text = textOf('docs/configuration.md');
    const section = text.slice(text.indexOf('## Presets'), text.indexOf('## Settings'));

    expect([...section.matchAll(/^\| `(\S+)`/gm)].map(([, name]) => name)).toEqual(
      Object.keys(plugin.configs).filter((name) => !name.endsWith('-legacy')),
    );
  });

  it('lists the clients', () => {
    for (const name of CLIENT_MODULES) {
      expect(textOf('docs/reference/clients.md')).toContain(name.split('/lib/')[0]);
    }
  });

  it('states the versions that the manifest supports', () => {
    const row = (what: string): string =>
      new RegExp(`^\\| ${what} +\\| (.*?) +\\|$`, 'm').exec(textOf('docs/integrations.md'))?.[1] ?? '';

    expect(manifest.engines.node).toBe('>=26.0.0');
    expect(row('Node.js')).toMatch(/^26 and later;/);
    expect(row('ESLint')).toMatch(/^8\.57, 9 and 10;/);
    expect(testManifest.devDependencies.oxlint).toBe('~1.94.0');
    expect(row('oxlint')).toMatch(/^1\.94 to /);
  });
});

describe('the documented ESLint configurations', () => {
  const configurations = documents.flatMap((file) =>
    read(file).blocks.flatMap(({ code, line }) =>
      code.includes('kafkaTransactions.configs') ? [{ place: `${file}:${line}`, code }] : [],
    ),
  );
  const placesOf = (isWrong: (code: string) => boolean): string[] =>
    configurations.filter(({ code }) => isWrong(code)).map(({ place }) => place);

  it('spread no preset into an object, where `rules` would replace its rules', () => {
    expect(configurations.length).toBeGreaterThan(5);
    expect(placesOf((code) => code.includes('...kafkaTransactions.configs'))).toEqual([]);
  });

  it('select TypeScript files only together with a parser', () => {
    expect(placesOf((code) => /files: \[.*\bts\b/.test(code) && !code.includes('parser:'))).toEqual([]);
  });
});

describe('the examples', () => {
  it('do not ask the registry for the plugin, which is not published there', () => {
    const manifests = readdirSync(path.join(root, 'examples'), { recursive: true, encoding: 'utf8' }).filter(
      (file) => file.endsWith('package.json') && !file.includes('node_modules'),
    );

    expect(manifests.length).toBeGreaterThan(8);
    expect(manifests.filter((file) => textOf(path.join('examples', file)).includes(manifest.name))).toEqual(
      [],
    );
  });
});

describe.each(readdirSync(path.join(root, '.github/workflows')))('.github/workflows/%s', (name) => {
  interface Step {
    readonly run?: string;
    readonly uses?: string;
    readonly with?: Readonly<Record<string, unknown>>;
  }
  const { jobs } = parseYaml(textOf(path.join('.github/workflows', name))) as {
    jobs: Record<string, { steps: Step[]; 'timeout-minutes'?: number }>;
  };
  const steps = Object.values(jobs).flatMap((job) => job.steps);

  it('runs only commands that exist', () => {
    const commands = steps
      .flatMap((step) => [step.run, step.with?.['publish'], step.with?.['version']])
      .filter((command) => typeof command === 'string');

    expect(commands.length).toBeGreaterThan(0);
    for (const command of commands) {
      const script =
        /^npm run (?:--silent )?(\S+)(?: -- .+)?$/.exec(command)?.[1] ?? /^npm (test)$/.exec(command)?.[1];
      if (script === undefined) expect(['.ci/run', 'npm ci']).toContain(command);
      else expect(manifest.scripts).toHaveProperty([script]);
    }
  });

  it('has timeouts and versioned actions', () => {
    for (const job of Object.values(jobs)) expect(job['timeout-minutes']).toBeGreaterThan(0);
    for (const { uses } of steps) if (uses !== undefined) expect(uses).toMatch(/^[\w/-]+@v\d+$/);
  });
});
