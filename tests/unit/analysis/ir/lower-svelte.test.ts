import * as typescript from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import * as svelte from 'svelte-eslint-parser';
import { expect, it } from 'vitest';
import plugin from '../../../../src/index.ts';
import { KAFKA_MODULE, mistake, TestProject } from '../../../harness/linted-project.ts';

const HEAD = "import { producer } from './kafka.js';";
const MARKUP = '\n<button onclick={place}>Order</button>\n';

function fixed(text: string): { rules: unknown[]; output: string } {
  const project = new TestProject({ 'kafka.js': KAFKA_MODULE, 'Order.svelte': text });
  const languageOptions = { parser: svelte, parserOptions: { parser: { ts: typescript } } };
  const config = [{ files: ['**/*.svelte'], languageOptions }, plugin.configs.recommended];
  const linter = new Linter({ cwd: project.root });
  const filename = project.path('Order.svelte');
  return {
    rules: linter.verify(text, config, filename).map(({ ruleId, message }) => ruleId ?? message),
    output: linter.verifyAndFix(text, config, { filename }).output,
  };
}

it.each([
  ['one script', `<script>${mistake(HEAD)}</script>`],
  ['a script in TypeScript', `<script lang="ts">${mistake(HEAD)}</script>`],
  ['two scripts', `<script module>${HEAD}</script><script>${mistake('')}</script>`],
  ['a reactive statement', `<script>${HEAD} $: place = ${mistake('')}; $: place(record);</script>`],
])('a mistake is reported in a Svelte component with %s', (_, scripts) => {
  expect(fixed(scripts + MARKUP).rules).toEqual(['kafka-transactions/no-abort-after-commit']);
});

it('a fix changes only the script of a Svelte component', () => {
  const component = (end: string): string => `<script>
  ${HEAD}
  async function place() {
    try {
      const tx = await producer.transaction();
      ${end}
    } catch {
      process.exit(1);
    }
  }
</script>${MARKUP}`;

  expect(fixed(component('await tx.abort().catch(() => tx.abort());')).output).toBe(
    component('await tx.abort();'),
  );
});
