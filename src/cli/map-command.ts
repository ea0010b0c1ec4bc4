import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { withVisibleControls } from '../map/control-characters.js';
import { htmlPage } from '../map/html.js';
import { jsonText } from '../map/json.js';
import { markdownText } from '../map/markdown.js';
import { totalsOf } from '../map/totals.js';
import { terminalText } from '../map/terminal.js';
import { MAP_HELP } from './help.js';
import { mappedFiles } from './mapped-files.js';
import { parsed } from './options.js';
import { painter, wantsColor, widthOf, type Io } from './terminal-io.js';
import { UsageError } from './usage-error.js';

const OPTIONS = {
  rows: { type: 'boolean' },
  json: { type: 'boolean' },
  markdown: { type: 'boolean' },
  html: { type: 'boolean' },
  output: { type: 'string', short: 'o' },
  config: { type: 'string', short: 'c' },
  color: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

/** `kafka-transactions map`: returns the exit code. */
export async function mapCommand(args: readonly string[], io: Io): Promise<number> {
  const { values, positionals } = parsed(args, OPTIONS);
  if (values.help) {
    io.stdout.write(MAP_HELP);
    return 0;
  }
  const formats = (['json', 'markdown', 'html'] as const).filter((format) => values[format]);
  if (formats.length > 1) throw new UsageError(`--${formats.join(' and --')} cannot be combined.`);
  if (positionals.length === 0) throw new UsageError('No files given: name files, folders or globs.');
  const progress = progressOn(io);
  const { maps, errors, warnings } = await mappedFiles(positionals, {
    cwd: io.cwd,
    config: values.config,
    onFile: progress.file,
  }).finally(progress.end);
  const rows = values.rows ?? false;
  const text = {
    json: () => jsonText(maps, manifest.version),
    markdown: () => markdownText(maps, { rows }),
    html: () => htmlPage(maps, { rows }),
    terminal: () =>
      terminalText(maps, {
        rows,
        width: widthOf(io),
        paint: painter(values.output === undefined && wantsColor(values.color, io)),
      }),
  }[formats[0] ?? 'terminal']();
  if (values.output === undefined) io.stdout.write(text);
  else write(resolve(io.cwd, values.output), text);
  for (const message of [...warnings, ...errors]) io.stderr.write(`${withVisibleControls(message)}\n`);
  if (errors.length > 0) return 2;
  return totalsOf(maps).cells.wrong > 0 ? 1 : 0;
}

function write(file: string, text: string): void {
  try {
    writeFileSync(file, text);
  } catch (error) {
    throw new UsageError(`Cannot write ${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** Progress is shown from this many files on. */
const PROGRESS_THRESHOLD = 5;

/** Shows the current file on one line of a terminal, and clears that line at the end. */
function progressOn({ stderr }: Io): { file: (file: string) => void; end: () => void } {
  if (stderr.isTTY !== true) return { file: () => undefined, end: () => undefined };
  let count = 0;
  const line = (text: string): void => {
    stderr.write(`\r\u001B[K${withVisibleControls(text).slice(0, (stderr.columns ?? 80) - 1)}`);
  };
  return {
    file: (file) => {
      if (++count >= PROGRESS_THRESHOLD) line(`${count} files, ${file}`);
    },
    end: () => {
      if (count >= PROGRESS_THRESHOLD) line('');
    },
  };
}
