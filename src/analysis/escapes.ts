/* Records the calls of unknown code that may do an open transaction's work, repeat it or handle its errors. */
import type { CheckContext } from '../checks/check.js';
import { userSite } from '../checks/places.js';
import { reachable } from '../domain/reachability.js';
import { isActive } from '../domain/sessions.js';
import type { Site } from '../domain/sites.js';
import { libraryNameOf, nameIn, ownersOf } from '../domain/values.js';
import { isArgument } from '../engine/invoke.js';
import { isRelevant } from '../engine/unknown-calls.js';
import type { Observer } from '../kafka/events.js';
import { isModelCode } from '../modules/project.js';
import { lineKeyOf } from './line-key.js';
import type { Escape } from './result.js';

export const recordEscapes = ({ m }: CheckContext, escapes: Map<Site, Escape>): Observer => ({
  calledUnknown(callee, { state, site, args, code }) {
    const session = state.sessions.find(isActive);
    if (!session || callee.kind !== 'term' || escapes.has(site)) return;
    const isPassed = args.some((arg) =>
      state.get(arg)?.prototype
        ? [...(state.heap.get(arg)?.fields.values() ?? [])].includes(session.handle)
        : [...reachable(m.values, state, [arg], 'data')].some(
            (part) => part === session.handle || isRelevant(m, part),
          ),
    );
    const library = libraryNameOf(callee);
    if (!isPassed && (library !== undefined || state.errors.length > 0 || code?.isAwaited === false)) return;
    escapes.set(site, {
      at: userSite(site).at,
      begin: session.begin && lineKeyOf(userSite(session.begin).at),
      callee: isModelCode(site.at) ? undefined : code?.path.at(-1),
      specifier: library?.split(':').at(-2) ?? nameIn(ownersOf(callee).at(-1), 'import'),
      isPassed,
      isFromCaller: m.entry?.kind === 'exported' && (isArgument(callee) || !callee.shape),
    });
  },
});
