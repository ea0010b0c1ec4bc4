// Lints one text and prints the CPU time spent in the plugin's rules, and the peak memory that the lint adds
// to the process.

import { readFileSync } from 'node:fs';
import { Linter } from 'eslint';
import { importPlugin } from './import-plugin.ts';
import { peakMemory } from './measure.ts';
import { timedConfig } from './timed-config.ts';

const job = JSON.parse(readFileSync(0, 'utf8')) as { warmUp: string; text: string; rule: string };
const plugin = await importPlugin();
let time = 0;

const config = timedConfig(plugin, (_, spent) => (time += spent));

const linter = new Linter();
linter.verify(job.warmUp, config);
time = 0;
const loaded = peakMemory();
const messages = linter.verify(job.text, config);
process.stdout.write(
  JSON.stringify({
    time,
    memory: peakMemory() - loaded,
    reports: messages.filter(({ ruleId }) => ruleId === `timed/${job.rule}`).length,
    unparsed: messages.filter(({ fatal }) => fatal).length,
  }),
);
