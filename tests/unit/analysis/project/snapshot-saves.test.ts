import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, expect, it, vi } from 'vitest';
import { perSnapshot, refresh } from '../../../../src/analysis/project/snapshot.ts';
import { readSource } from '../../../../src/analysis/project/file-system.ts';
import { TestProject } from '../../../harness/linted-project.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** A file that was saved at time zero, on a file system whose clock is too coarse to show a second write. */
function savedFile() {
  const { lstatSync } = fs;
  vi.spyOn(fs, 'lstatSync').mockImplementation((path) =>
    Object.assign(lstatSync(path), { mtimeMs: 0, ctimeMs: 0 }),
  );
  syncBuiltinESMExports();
  const project = new TestProject({ 'a.js': 'old' });
  const read = vi.fn((file: string) => readSource(file));
  const cached = perSnapshot(read);
  const textAt = (now: number): string | undefined => {
    vi.spyOn(Date, 'now').mockReturnValue(now);
    refresh();
    return cached(project.path('a.js'));
  };
  return { project, read, textAt };
}

it('the caches stay while a saved file ages', () => {
  const { read, textAt } = savedFile();

  expect([100, 1000, 3000, 9000].map(textAt)).toEqual(['old', 'old', 'old', 'old']);
  expect(read).toHaveBeenCalledOnce();
});

it.each([1000, 3000])('a second write with the same times and size is seen after %i ms', (now) => {
  const { project, read, textAt } = savedFile();
  textAt(100);
  project.write({ 'a.js': 'new' });

  expect([now, 9000].map(textAt)).toEqual(['new', 'new']);
  expect(read).toHaveBeenCalledTimes(2);
});
