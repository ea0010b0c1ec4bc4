import { withVisibleControls } from './control-characters.ts';
import type { Io } from './io.ts';

export interface Progress {
  /** Says that a file is about to be worked on. */
  readonly show: (step: string, done: number, total: number, file: string) => void;
  readonly clear: () => void;
}

/** A step with fewer files shows no progress. */
const MIN_FILES = 5;
/** A step with more files does not show each. */
const MAX_UPDATES = 200;

/** Shows the current file on one line of a terminal. Elsewhere it shows nothing. */
export function progressOn({ stderr, env }: Io): Progress {
  const isTerminal = stderr.isTTY === true && env['TERM'] !== 'dumb';
  let isShown = false;
  const write = (text: string): void => {
    stderr.write(`\r\u001B[K${withVisibleControls(text).slice(0, (stderr.columns ?? 80) - 1)}`);
    isShown = text !== '';
  };
  return {
    show: (step, done, total, file) => {
      if (isTerminal && total >= MIN_FILES && done % Math.ceil(total / MAX_UPDATES) === 0) {
        write(`${step} ${done + 1} of ${total} files, ${file}`);
      }
    },
    clear: () => {
      if (isShown) write('');
    },
  };
}
