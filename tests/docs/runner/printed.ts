import { invoked } from '../../harness/invoked.ts';
import type { RunnerClient } from '../../harness/runner/runners.ts';

export const FORMS = ['ts', 'js', 'cjs'] as const;

/** What `kafka-transactions runner` prints. */
export async function printed(client: RunnerClient, form: (typeof FORMS)[number]): Promise<string> {
  const { out } = await invoked(['runner', '--client', client, ...(form === 'ts' ? [] : [`--${form}`])], '.');
  return out;
}
