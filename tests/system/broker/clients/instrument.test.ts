import { expect, it, vi } from 'vitest';
import type { Application } from '../harness/scenario.ts';
import { instrument } from './instrument.ts';

it('stops before the commit of each transaction, but not before a resumed commit', async () => {
  const reach = vi.fn();
  const application = { scenario: { reach, record: vi.fn() } } as unknown as Application;
  const producer = instrument(
    application,
    { begin: () => Promise.resolve(), commit: () => Promise.reject(new Error('Timed out')) },
    { begin: 'begin', commit: 'commit' },
  );
  for (const method of ['commit', 'commit', 'begin', 'commit'] as const) {
    await producer[method]().catch(() => undefined);
  }

  expect(reach.mock.calls.flat()).toEqual(['before commit', 'after begin', 'before commit']);
});

it('does not make a call if the application has exited at its breakpoint', async () => {
  const commit = vi.fn(() => Promise.resolve());
  const application = {
    hasExited: false,
    scenario: { reach: () => (application.hasExited = true), record: vi.fn() },
  };
  const producer = instrument(application as unknown as Application, { commit }, { commit: 'commit' });

  await expect(producer.commit()).rejects.toThrow('The application has exited');
  expect(commit).not.toHaveBeenCalled();
});
