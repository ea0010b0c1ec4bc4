/*
 * An entry point that runs again keeps a producer that an error has made unusable, so that the next request, message or tick gets it.
 * Silent if the handler calls unknown code of the project, which may end the process. Misses a failed begin.
 */
import type { ErrorRecord, Fault } from '../domain/errors.js';
import type { Site } from '../domain/sites.js';
import type { Value } from '../domain/values.js';
import { traitsOf } from '../engine/entry-kinds.js';
import { isArgument } from '../engine/invoke.js';
import { lastingVariants } from '../kafka/effects.js';
import { isInRunner } from '../kafka/runner.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { mayEndProcess, recoveryOf } from './exits.js';
import { mayRecoverFromTask } from './task-callers.js';

/** Equal for the producers that one place in the code makes. */
const originOf = (producer: Value): string =>
  producer.kind === 'term' && producer.site
    ? `${producer.site.at.file}:${producer.site.at.start}`
    : String(producer.id);

export const keptProducer: Check = (context) => {
  const { m } = context;
  const suspects: { readonly fault: Fault; readonly begin: Site; readonly error: ErrorRecord }[] = [];
  /** Where each runner is made whose factory returns a producer that it has not created. */
  const runners = new Map<Value, Site>();
  /** The errors after which the producer is given up on every path on which nothing else fails. */
  const isGivenUp = new Map<Site, boolean>();
  return {
    exit({ state, kind }) {
      const [error, other] = state.errors;
      if (error?.table && !other && kind !== 'side')
        for (const { site } of certainFaults(error, lastingVariants(error.table)))
          isGivenUp.set(
            site,
            isGivenUp.get(site) !== false && (kind === 'exit' || recoveryOf(state, error) === 'replaced'),
          );
    },
    operation({ runner, producer, site }) {
      const made = producer.kind === 'term' && producer.op === 'resource' ? producer.site : undefined;
      if (runner?.site && made && !made.chain.some(isInRunner))
        runners.set(
          producer,
          runner.site.at.file === m.project.linted.file ? runner.site : site.beside(runner.site.at),
        );
    },
    raised(_state, { producer, faults: [fault] }) {
      const site = runners.get(producer);
      if (site && fault)
        reportFault(context, fault, {
          kind: 'defunct-reuse',
          detail: 'factory',
          site,
          producer: originOf(producer),
        });
    },
    nextCall({ operation, producer, runner, session, site }, errors) {
      // A runner replaces its producer, and the caller may pass another one.
      if (operation !== 'begin' || runner || isArgument(producer, errors[0]?.faults[0]?.site)) return;
      if (traitsOf(m.entry).passesErrorsOn && mayRecoverFromTask(m.project.linted)) return;
      for (const error of session.isClosed ? [] : errors)
        if (error.table && error.producer === producer)
          for (const fault of certainFaults(error, lastingVariants(error.table)))
            suspects.push({ fault, begin: site, error });
    },
    finish() {
      for (const { fault, begin, error } of suspects)
        if (!mayEndProcess(m, fault) && !context.fatalAborts.has(error.abort))
          reportFault(context, fault, {
            kind: 'defunct-reuse',
            ...(error.abort && isGivenUp.get(fault.site)
              ? { detail: 'failed-abort', related: error.abort }
              : { detail: 'next-call', related: fault.site }),
            site: begin,
            producer: originOf(error.producer),
          });
    },
  };
};
