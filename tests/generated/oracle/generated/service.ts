import { fingerprintOf } from '../../../harness/oracle/fingerprint.ts';
import type { Recorder } from '../../../harness/oracle/trace.ts';

/** An object of the application whose methods record their calls, and can be chained. */
export function serviceOf(name: string, recorder: Recorder): object {
  const service: object = new Proxy(
    {},
    {
      get: (_, method) =>
        typeof method !== 'string' || method === 'then'
          ? undefined
          : (...args: readonly unknown[]) => {
              recorder.sideEffect('application', undefined, `${name}.${method}(${fingerprintOf(...args)})`);
              return service;
            },
    },
  );
  return service;
}
