/**
 * A mistake that somebody could make in the analysis or its tables: a text that stands once in a file, and what stands there instead.
 *
 * @typedef {{ name: string, file: string, from: string, to: string }} Mutant
 */

/** @type {(file: string, mutants: readonly (readonly [name: string, from: string, to: string])[]) => Mutant[]} */
const inFile = (file, mutants) =>
  mutants.map(([name, from, to]) => ({ name, file: `src/${file}`, from, to }));

/** @type {readonly Mutant[]} */
export const MUTANTS = [
  ...inFile('taxonomy/rows.ts', [
    [
      'a time-out is abortable',
      "protocolCode: 7, extends: 'RetriableException', before: AS_RETRIABLE, after: RETRY",
      "protocolCode: 7, extends: 'RetriableException', before: AS_RETRIABLE, after: ABORT",
    ],
    [
      'a fenced producer can be used after an abort',
      "protocolCode: 90, extends: 'ApplicationRecoverableException', before: was('fatal', 'fatal'), after: RECOVER",
      "protocolCode: 90, extends: 'ApplicationRecoverableException', before: was('fatal', 'fatal'), after: ABORT",
    ],
    [
      'an abort raises abortable errors',
      "const ABORTING = ['send', 'sendOffsets', 'commit'] as const;",
      "const ABORTING = ['send', 'sendOffsets', 'commit', 'abort'] as const;",
    ],
    [
      'the state of a transaction is one category with every API',
      "producerApi: 'producer-abortable', transactionApi: 'application-recoverable' } as const;\n\nconst AS",
      "producerApi: 'producer-abortable', transactionApi: 'producer-abortable' } as const;\n\nconst AS",
    ],
  ]),
  ...inFile('taxonomy/index.ts', [
    [
      'an unknown error can be aborted',
      "if (row === 'unknown') return 'application-recoverable';",
      "if (row === 'unknown') return 'producer-abortable';",
    ],
  ]),
  ...inFile('clients/kafkajs.ts', [
    ['kafkajs resumes a commit', 'abortsAfterFailedCommit: false', 'abortsAfterFailedCommit: true'],
    ['kafkajs resumes an abort', 'resumesAbort: false', 'resumesAbort: true'],
    [
      'kafkajs is good for more after a failed end',
      'stuckAfterFailedEnd: true',
      'stuckAfterFailedEnd: false',
    ],
    ['a commit of kafkajs waits for sends', 'commitFlushes: false', 'commitFlushes: true'],
    ['offsets of kafkajs are numbers', "offsets: 'string'", "offsets: 'number'"],
  ]),
  ...inFile('clients/rdkafka.ts', [
    [
      'librdkafka cannot abort after a failed commit',
      'abortsAfterFailedCommit: true',
      'abortsAfterFailedCommit: false',
    ],
    ['librdkafka does not resume an abort', 'resumesAbort: true', 'resumesAbort: false'],
    ['a commit of librdkafka waits for no send', 'commitFlushes: true', 'commitFlushes: false'],
  ]),
  ...inFile('clients/platformatic.ts', [
    ['a commit of Platformatic waits for sends', 'commitFlushes: false', 'commitFlushes: true'],
  ]),
  ...inFile('clients/confluent.ts', [
    [
      'the flags of the Confluent client tell something',
      "alwaysFalse: ['retriable', 'fatal', 'abortable']",
      'alwaysFalse: []',
    ],
  ]),
  ...inFile('flow/errors.ts', [
    [
      'a refreshable error is an abortable one',
      "'producer-refresh-retriable': 'retriable'",
      "'producer-refresh-retriable': 'abortable'",
    ],
    [
      'a wrong configuration is worth another try',
      "'invalid-configuration': 'configuration'",
      "'invalid-configuration': 'retriable'",
    ],
    [
      'a canonical name is known to no client',
      'canonicalNamesOf(variant)[0] === value',
      'canonicalNamesOf(variant)[0] === undefined',
    ],
    [
      'a superclass is no class of an error',
      'return isCanonicalName(name) && canonicalNamesOf(variant).includes(name);',
      'return isCanonicalName(name) && canonicalNamesOf(variant)[0] === name;',
    ],
  ]),
  ...inFile('flow/handlers.ts', [
    ['what seems not to fail does not fail', 'failsUnseen(it, node.block))', 'false)'],
    ['finally is not executed', 'if (!finalizer) return outcomes;', 'return outcomes;'],
    [
      'what a finally does instead is forgotten',
      "if (f.how === 'value') return inState(o, f.state);",
      'return inState(o, f.state);',
    ],
    [
      'a catch clause gets nothing',
      "flatMapped(tried, (o) => (o.how === 'throw' ? caught(it, handler, o) : [o]))",
      "flatMapped(tried, (o) => (o.how === 'throw' ? [] : [o]))",
    ],
    [
      'an error of the program itself leaves the try statement',
      'if (errors.length === 0) {\n    const id = ownErrorIdOf',
      'if (errors.length === 1) {\n    const id = ownErrorIdOf',
    ],
  ]),
  ...inFile('flow/loops.ts', [
    [
      'a generator does not fail',
      "value.kind === 'promise' ? awaited(it, s, value) : [valued(s, value)],",
      '[valued(s, value)],',
    ],
    [
      'a break with a label ends any loop',
      "} else if (outcome.how === 'break' && mine) {",
      "} else if (outcome.how === 'break') {",
    ],
    [
      'a continue with a label goes on with any loop',
      "if (outcome.how === 'value' || (outcome.how === 'continue' && mine)) {\n        if (isAtEnd",
      "if (outcome.how === 'value' || outcome.how === 'continue') {\n        if (isAtEnd",
    ],
    [
      'a loop has one turn',
      'else arrive(turned(s));',
      'else outcomes.push(valued(turned(s), undefinedValue));',
    ],
    [
      'a loop over items always has one',
      'else if (has.none && !isEndless(from))',
      'else if (has.none && s !== start && !isEndless(from))',
    ],
    [
      'an endless loop loses no error',
      'for (const s of seen.values()) swallowed(it, judging(s, [...it.remediedLater]), state);',
      '',
    ],
  ]),
  ...inFile('flow/repeats.ts', [
    ['a statement is executed anew each time', 'known?.state.sameAs(state) === true', 'known && false'],
  ]),
  ...inFile('flow/replies.ts', [
    ['any result says that the work has failed', 'return truthOf(field) === false', 'return true'],
  ]),
  ...inFile('model/unprocessed-records.ts', [
    ['a record that was processed is kept for later', 'uses.every(({ range })', 'uses.some(({ range })'],
  ]),
  ...inFile('fixes/effects.ts', [
    [
      'a throw may replace the error in a finally',
      'parent.finalizer === at) return true',
      'parent.finalizer === at) return false',
    ],
  ]),
  ...inFile('flow/reunion.ts', [
    [
      'what a text has told matters for ever',
      'left.splice(at, 1);\n    return both;',
      'left.splice(at, 1);\n    return one;',
    ],
    [
      'ways that are joined keep the rows of one',
      'mask: ours.mask | theirs.mask',
      'mask: ours.mask & theirs.mask',
    ],
    [
      'ways that assume otherwise stay apart',
      "if (kind === 'assumption') return state.withoutFact(kind, id);",
      '',
    ],
  ]),
  ...inFile('flow/statements.ts', [
    [
      'a case falls through to no other',
      'for (const clause of node.cases.slice(from)) {',
      'for (const clause of node.cases.slice(from, from + 1)) {',
    ],
    [
      'a switch without a default goes on in none of its cases',
      'if (fallback < 0) outcomes.push(valued(s, undefinedValue));',
      'if (fallback < 0) continue;',
    ],
    [
      'an if without an else goes one way',
      'alternate ? statement(it, alternate, s) : [valued(s, undefinedValue)],',
      'alternate ? statement(it, alternate, s) : [],',
    ],
    ['a value that a handler returns tells nobody', ": it.tell(next, [id], 'returns', node);", ': next;'],
  ]),
  ...inFile('flow/sends.ts', [
    [
      'what the same call sends mends what it has not sent',
      'const isLost =\n    going',
      'const isLost =\n    false && going',
    ],
    [
      'records that are put back are not sent again',
      'errors.has(error) &&\n    parts.some(',
      'errors.has(error) && errors.size > 9 &&\n    parts.some(',
    ],
    [
      'a send cannot fail',
      'return failedProducer(it, next, deed, error, deed.varies);\n  });\n  return [{ state: ok, ok: true, value: result }, ...failed];\n}\n\n/** Reports an operation',
      'return failedProducer(it, next, deed, error, deed.varies);\n  });\n  return [{ state: ok, ok: true, value: result }, ...failed.slice(9)];\n}\n\n/** Reports an operation',
    ],
    [
      'offsets can be sent on an unusable producer',
      "if (fact && fact.state !== 'ended') reportedReuse(it, state, deed);",
      '',
    ],
    [
      'a failed send leaves the transaction open',
      "state: fact?.state === 'open' ? 'must-abort' : (fact?.state ?? 'open'),\n      failed: [...(fact?.failed.filter((f) => f.at !== deed.node) ?? []), entry].slice(-6),",
      "state: fact?.state ?? 'open',",
    ],
    [
      'what back-pressure refuses was sent',
      'if (!rows || isBackPressure(it, state, again.error)) continue;',
      'if (!rows) continue;',
    ],
  ]),
  ...inFile('flow/endings.ts', [
    [
      'a failed commit leaves nothing in doubt',
      "commitError: error,\n      state: 'in-doubt',",
      "commitError: undefined,\n      state: 'ended',",
    ],
    ['a commit that is done ends nothing', "state: 'ended',\n    commit: deed.node,", 'commit: deed.node,'],
    [
      'a commit takes what failed along',
      'if (failed.resent || failed.requeued || !',
      'if (failed.resent || ',
    ],
    ['an abort ends nothing', 'clean.withFact(deed.transaction, over(fact)) : clean;', 'clean : clean;'],
    [
      'what nobody waits for is done before the commit',
      'if (profileOf(deed.client).behaviour.commitFlushes) continue;',
      'continue;',
    ],
  ]),
  ...inFile('flow/producers.ts', [
    [
      'closing a producer tells of all errors',
      'const unheard = isForgotten(it, state, id);',
      'const unheard = false;',
    ],
    ['closing a producer ends no transaction', 'next = next.withFact(id, over(transaction));', ''],
    [
      'closing or replacing a producer deals with no error',
      'next = next.withFact(id, { ...fact, surfaced: true, unheard, remedied: !unheard });',
      '',
    ],
    [
      'a new producer is as broken as the old one',
      'return takenCareOf(it, withKin(state, value.id).reduce(another, state));',
      'return takenCareOf(it, state);',
    ],
  ]),
  ...inFile('flow/turns.ts', [
    [
      'each turn over items has another transaction',
      '(goesThroughItems(it, node) && !isBegunBefore(it, id, fact, node))',
      'goesThroughItems(it, node)',
    ],
    [
      'work on other records is the same work again',
      ': f.varies.includes(loop) &&',
      ": f.varies.includes('') &&",
    ],
  ]),
  ...inFile('flow/transactions.ts', [
    [
      'a transaction whose commit has failed is completed',
      "return fact ? fact.state === 'ended' : undefined;",
      "return fact ? fact.state !== 'open' : undefined;",
    ],
    [
      'a transaction of a producer that others hold is left to nobody',
      '(owner?.held === true || it.hasHolder(producer))',
      'false',
    ],
  ]),
  ...inFile('flow/leaving.ts', [
    ['an error that nobody hears of is fine', 'if (!fails) swallowed(it, state);', ''],
    [
      'a function that fails leaves nothing open',
      'leftOpen(it, state, fails);',
      'if (!fails) leftOpen(it, state, fails);',
    ],
    [
      "an abort's failure weighs as much as what led to it",
      '(fact.during.length > 0 ||\n      !isBegunInView',
      '(fact.during.length > 99 ||\n      !isBegunInView',
    ],
  ]),
  ...inFile('flow/unseen-calls.ts', [
    [
      'a pattern keeps what it is asked',
      "if (arg.kind !== 'function' && !asksText(owner, name))",
      "if (arg.kind !== 'function')",
    ],
    [
      'what is taken off an emitter is called',
      '? []\n    : args.filter((a): a is FunctionValue',
      "? args.filter((a): a is FunctionValue => a.kind === 'function')\n    : args.filter((a): a is FunctionValue",
    ],
    ['a logger passes errors on', 'records: isRecorded || feedsRecorder(it, node)', 'records: false'],
  ]),
  ...inFile('flow/promises.ts', [
    [
      'a rejection handler is never called',
      'return merged(handle(it, state, first, inner.value, inner.owes, node, true));',
      'return [valued(state, inner)];',
    ],
    [
      'the second function of then is never called',
      "return second && second.kind !== 'nil'",
      "return second && second.kind === 'nil'",
    ],
    [
      'a finally handler may not fail',
      "(o.how === 'throw' ? o : { ...o, value: inner })",
      '({ ...o, value: inner })',
    ],
  ]),
  ...inFile('flow/retries.ts', [
    [
      'nothing fails after a commit that is repeated',
      'isOwn ? failedAfterCommit(next) : next, id, node));\n          if',
      'next, id, node));\n          if',
    ],
    ['a retry helper tries once', "if (bound !== 'once')", 'if (false)'],
    [
      'a retry helper never gives up',
      "if (bound !== 'endless') outcomes.push(thrown(next, outcome.value));",
      '',
    ],
    [
      'every retry helper has a bound',
      'value.value === Infinity || value.value === true',
      'value.value === -1',
    ],
  ]),
  ...inFile('flow/finding.ts', [
    [
      'one mistake is said twice',
      'if (stronger.some((kind) => ofKind(kind).some(isStronger))) return true;',
      '',
    ],
  ]),
  ...inFile('flow/finding.ts', [
    [
      'a mistake of one caller stands for those of the others',
      '(f.node === finding.node || leadsTo(f, finding))',
      'true',
    ],
    [
      'one handler is a mistake for each caller',
      'f.node === finding.node || leadsTo(f, finding)',
      'leadsTo(f, finding)',
    ],
  ]),
  ...inFile('flow/analysis.ts', [
    ['a guard of what nobody wants swallows', '!isGuard(it, f) &&', ''],
    ['what a caller closes stays open', '!isClosedByCallers(it, f) &&', ''],
    [
      'who goes on with a transaction leaves it open',
      'const isContinued = it.continued.has(producer);',
      'const isContinued = false;',
    ],
  ]),
  ...inFile('flow/comparisons.ts', [
    ['a built-in error may be of any class', 'if (isBuiltIn(left) && name', 'if (!left && name'],
  ]),
  ...inFile('flow/unseen-calls.ts', [['what is called for each item does not fail', '!callsUnseen && ', '']]),
  ...inFile('flow/construction.ts', [
    ['a promise by hand has failed at once', 'unseenIn(rest, made, node)', 'rest'],
  ]),
  ...inFile('flow/functions.ts', [
    ['what a helper gives back stays its own', 'handedToCaller(returned, fn, node, value)', 'returned'],
  ]),
  ...inFile('flow/loops.ts', [
    ['a list of any number is gone through once', 'severalOf(from, known, id)', 'known'],
  ]),
  ...inFile('flow/instances.ts', [
    ['decorators make nothing', 'made.node === value ? undefined : made', 'undefined'],
  ]),
  ...inFile('fixes/single-send.ts', [
    [
      'a helper’s loop is taken away from all',
      'if (!sendsDirectly(context, loop, context.finding.call)) return [];',
      '',
    ],
  ]),
  ...inFile('model/written-object.ts', [
    ['settings in fields are out of view', 'property?.value ?? heldBy(origins, node)', 'property?.value'],
  ]),
  ...inFile('flow/handed-out.ts', [
    ['nothing is handed out', '!it.handedOut.has(fn.key)', 'it.handedOut.has(fn.key)'],
  ]),
  ...inFile('flow/disposal.ts', [
    ['nothing is disposed of', "if (disposer?.kind !== 'function')", 'if (disposer)'],
  ]),
  ...inFile('flow/item-loops.ts', [
    ['every loop is about its items', 'return arrives ||', 'return true || arrives ||'],
  ]),
  ...inFile('flow/handovers.ts', [
    [
      'what its own entry commits on some way may be left to a later one',
      '!this.#own.has(fact.begun) && ',
      '',
    ],
    ['what has failed may be left to a later commit', '!sound || !this.#left.has(site)', 'sound'],
  ]),
  ...inFile('flow/list-calls.ts', [
    ['nobody knows what a field has got', 'if (value.plain) it.seen.put(home, value);', ';'],
  ]),
  ...inFile('flow/bounds.ts', [
    [
      'no loop has a bound',
      'return partsOf(origins, scope).some(ends) || progress.decidesIn(scope, DEEPEST);',
      'return false;',
    ],
  ]),
  ...inFile('model/relevance.ts', [
    [
      'functions that only call others on a transaction are passed over',
      'if (at.id) names.add(at.id.name);',
      '',
    ],
  ]),
  ...inFile('model/bindings.ts', [
    [
      'a variable that is assigned again is the same',
      'reference.isWrite() && reference.init !== true',
      'reference.isWrite() && reference.init === undefined',
    ],
  ]),
  ...inFile('model/traces.ts', [
    [
      'a file that says nothing of transactions is left',
      'sendoffsets|\\bcommit\\b|\\babort\\b',
      'sendoffsets',
    ],
  ]),
  ...inFile('flow/construction.ts', [
    [
      "a function that keeps a promise's functions keeps nothing",
      "(value.kind === 'function' && ([...value.captured.values()].some(isIn) || value.bound.some(isIn)));",
      'false;',
    ],
  ]),
  ...inFile('model/member-writes.ts', [
    [
      'a function that is given to somebody may be another one',
      "const isWhole = field.kind === 'function' || field.kind === 'member' || field.kind === 'native';",
      "const isWhole = field.kind === 'nil';",
    ],
  ]),
  ...inFile('flow/client-calls.ts', [
    ['a listener of a client is waited for', 'if (last.node.async) it.listeners.set(last.node, node);', ''],
    [
      "an error of the program's own may be one of the client's",
      'if (subject && isOwnError(subject)) return [valued(state, literal(false))];',
      '',
    ],
    [
      'a function that nobody calls leaves a promise',
      '!isAwaited(node) && !isMistaken ? [id] : []',
      '!isAwaited(node) ? [id] : []',
    ],
    ['an unseen callback is none', '(isCallable(last) || isTrailing(method, args))', 'isCallable(last)'],
  ]),
  ...inFile('flow/timers.ts', [
    [
      'nothing changes until a timer comes',
      'const called = meanwhile(it, state, first.node, (s) => callOwn(it, s, first, given, node, undefined));',
      'const called = callOwn(it, state, first, given, node, undefined);',
    ],
  ]),
  ...inFile('flow/reports.ts', [
    [
      "an error's text tells nothing",
      'if (fact.sorted && (fact.mask & ~mask & table.raised) !== 0n) return undefined;',
      '',
    ],
  ]),
  ...inFile('flow/list-calls.ts', [
    [
      'each turn takes the same record out of a list',
      'const known = drains ? items.map((item) => takenOut(it, takenBy(it, item, node))) : items;',
      'const known = items;',
    ],
    [
      'each call takes the same producer out of a pool',
      'takenOut(it, takenBy(it, something, node))',
      'takenOut(it, something)',
    ],
    [
      'a list is never empty',
      'drained === true || perhapsEmpty === true || (many && items.length === 0)',
      'perhapsEmpty === true || (many && items.length === 0)',
    ],
    [
      'what a loop fills has something',
      'drained === true || perhapsEmpty === true || (many && items.length === 0)',
      'drained === true || (many && items.length === 0)',
    ],
  ]),
  ...inFile('flow/asked.ts', [
    ['the opposite order is another question', "{ '<=': '>', '>=': '<' }", '{}'],
    ['only a variable is asked again', 'asked !== undefined &&', 'asked?.of.type === T.Identifier &&'],
  ]),
  ...inFile('flow/comparisons.ts', [
    [
      'who counts what was sent has not heard of failures',
      'const s = isKnown ? before : judging(before, accountedFor(it, before, node));',
      'const s = before;',
    ],
  ]),
  ...inFile('flow/patterns.ts', [
    ['the first of any number may be none', '(!value.many || value.items.length > 0)', '!value.many'],
  ]),
  ...inFile('flow/results.ts', [
    ['code out of view always throws', 'return isAsked(it, parent)', 'return false'],
    [
      'a pair says the value first',
      "first === 'error' ? [error, result]",
      "first === 'value' ? [error, result]",
    ],
  ]),
  ...inFile('flow/members.ts', [
    ['what is looked up is missing', "if (owner.absent === 'among others') return [];", ''],
    ['a field that nobody saw is missing', "absence === 'alone' || ", ''],
    ['what seems to be null is', "state.factsOf('error').length === 0", 'false'],
  ]),
  ...inFile('flow/transactions.ts', [
    ['who finds no producer has none', 'return isAmong && !fact.held ?', 'return isAmong && fact.held ?'],
  ]),
  ...inFile('model/value.ts', [
    [
      'a list that is put away does not grow',
      'value.many || value.items.length > 1 ? value',
      'value ? value',
    ],
  ]),
  ...inFile('clients/rdkafka.ts', [
    [
      'a fatal error leaves the transaction as it is',
      "fields['code'] === LIBRDKAFKA_CODES.ERR__FATAL",
      "fields['code'] === 0",
    ],
  ]),
  ...inFile('flow/functions.ts', [
    ['a recursion changes its constants', 'if (!isSame && !isConstant)', 'if (!isSame)'],
    ['pieces of what failed are other records', 'requeued(it, state, given)', 'state'],
  ]),
  ...inFile('flow/error-tests.ts', [
    ['what a holder throws is never the client’s', 'if (it.ofHolders.has(error))', 'if (!error)'],
  ]),
  ...inFile('flow/rounds.ts', [
    [
      'what is taken out of a collection is still there',
      'if (it.loops.length === 0 || callee.type !== T.MemberExpression) return state;',
      'if (it.loops.length >= 0 || callee.type !== T.MemberExpression) return state;',
    ],
    ['whatever item is asked for has failed', 'failed.again ?', 'failed.error === "" ?'],
    [
      'an outer loop never has another collection',
      'isOnlyUsedIn(outer, collection);',
      'outer !== undefined;',
    ],
    ['what a handler keeps is gone', '(failed.kept && texts.some(', '(failed.resent && texts.some('],
  ]),
  ...inFile('flow/statements.ts', [
    [
      'an error that is given back has been told',
      'given.includes(id) && it.frames.length > 1',
      "given.includes('') && it.frames.length > 1",
    ],
  ]),
  ...inFile('flow/transactions.ts', [
    [
      'each item has the same transaction',
      'if (turns.every((turn) => it.turns.includes(turn))) continue;',
      'if (turns.length >= 0) continue;',
    ],
  ]),
  ...inFile('model/written-object.ts', [
    [
      'what is put into settings comes to nothing',
      '    parts.push(isConditional ? either(part, EMPTY) : part);',
      '',
    ],
  ]),
  ...inFile('model/value.ts', [
    [
      'the values of an object are not known',
      "if (name === 'Object.values') return value;",
      "if (name === 'Object.values') return unknown(key);",
    ],
  ]),
  ...inFile('flow/dependence.ts', [
    ['no condition is computed from an error', 'isComputedFrom(id) ||', ''],
    ['no condition asks what a handler has changed', 'isLeftBy(handler) ||', ''],
    ['what replaces an error tells nothing of it', '|| isReplacedBy(handler)', ''],
    [
      'a last operand depends on all before it',
      'errors.length === 0 || answer.isTraced === true',
      'errors.length === 0',
    ],
  ]),
  ...inFile('flow/steering.ts', [
    ['a condition for the log steers', '.every((branch) => isIdle(origins, branch))', '.every(() => false)'],
  ]),
  ...inFile('flow/aliases.ts', [['a list has one name', 'const MOST_NAMES = 6;', 'const MOST_NAMES = 1;']]),
  ...inFile('flow/last-turn.ts', [
    ['a loop runs out behind its last attempt', 'turn ? literal(!turn.holds) : value', 'value'],
    ['a counter is read before its step', 'constant += factor * counter.by;', 'constant += 0;'],
  ]),
  ...inFile('flow/optional.ts', [['who has no callback swallows', 'it.handling.length > 0 &&', 'false &&']]),
  ...inFile('flow/records.ts', [
    ['another time-out makes other records', 'DELIVERY_OPTIONS.has(name)', 'false'],
  ]),
  ...inFile('model/exhaustive.ts', [
    ['every switch has a way past its cases', 'cases.size > 1 &&', 'false &&'],
  ]),
  ...inFile('model/recovery.ts', [
    [
      'every flag calls for renewal, whatever it says',
      'if (constant) return [consequent];',
      'if (!constant) return [consequent];',
    ],
  ]),
  ...inFile('flow/conditions.ts', [
    ['a field is always set', 'node && mayBeUnset(it, state, value, node)', 'false'],
  ]),
  ...inFile('flow/outcome.ts', [
    ['the first of two results stands for both', 'either(known.value, other.value)', 'known.value'],
  ]),
  ...inFile('flow/timers.ts', [
    ['a deadline always strikes', 'isFlag || hasTimedOut(state, o.state)', 'isFlag'],
  ]),
  ...inFile('model/factories.ts', [
    ['a cache has one producer under all keys', 'return looksUp && hasOthers', 'return false && hasOthers'],
    ['whatever a function is given is a key', '? looksUpBy(called.node, origins)', '? true'],
  ]),
  ...inFile('flow/patches.ts', [
    [
      'a method that was replaced is the same',
      "state.withFact(cellOf(id, name), { is: 'cell', value })",
      'state',
    ],
  ]),
  ...inFile('flow/races.ts', [['a race waits for all', 'return isSeveral &&', 'return false &&']]),
  ...inFile('flow/observables.ts', [
    ['an operator out of view changes nothing', 'judging(escape(it, s, operator), errorsIn(last))', 's'],
  ]),
  ...inFile('flow/policies.ts', [
    [
      'a policy handles what its first filter does',
      'filtered(it, o.state, second,',
      'filtered(it, o.state, first,',
    ],
  ]),
  ...inFile('flow/dead-tests.ts', [['a fallback is a test', ' || isOnlyRead(it, test)', '']]),
  ...inFile('fixes/commit-after-try.ts', [
    ['a condition leaves the try with its commit', 'if (needsAbort(context, commit, moved)) return [];', ''],
  ]),
  ...inFile('fixes/single-send.ts', [
    ['a hook goes with its retry helper', 'onlyRetries(context, node, fn) &&', ''],
  ]),
  ...inFile('fixes/next-offset.ts', [
    ['a default gets one more, too', 'isRecordOffset(context, from) &&', ''],
  ]),
  ...inFile('flow/counted-transactions.ts', [
    [
      'a nested call is the outermost',
      'return hasOpen(state) ? !whenOutermost : undefined;',
      'return whenOutermost;',
    ],
    ['a remainder begins at any time', 'return !hasOpen(state);', 'return undefined;'],
  ]),
  ...inFile('flow/last-turn.ts', [
    [
      "a loop's flag says the opposite",
      'return isSetAgain ? undefined : isNegated;',
      'return isSetAgain ? undefined : !isNegated;',
    ],
  ]),
  ...inFile('model/recovery.ts', [
    [
      'what is counted elsewhere is a generation',
      'if (writes.some((write) => stepAt(write) && !isGuarded(write))) return false;',
      '',
    ],
  ]),
  ...inFile('fixes/awaited.ts', [['an event is waited for', 'startsAtOnce && ', '']]),
  ...inFile('flow/outcome.ts', [['of many ways the first rows are enough', ' || known.rows !== rows', '']]),
  ...inFile('flow/typed-values.ts', [
    ['one annotation tells of one producer', 'changingWith(one, varies)', 'changingWith(typed, varies)'],
    [
      'a call out of view gives the same each time',
      'valued(next, changingWith(made, it.turns.toSorted()))',
      'valued(state, typed)',
    ],
  ]),
  ...inFile('flow/unseen-things.ts', [
    ['a close under another name closes nothing', 'if (isClosing(name))', 'if (false)'],
    ['a database may have a producer', ' && !isOtherResource(receiver)', ''],
    ['a pause may begin another transaction', ' || changesNothing(name)', ''],
  ]),
  ...inFile('model/given-as.ts', [
    [
      'what is given to a parameter is nothing elsewhere',
      'note(origins, given, argument);',
      'void argument;',
    ],
    ['a transaction in one branch is one in all', 'if (CHOICES.has(at.type)) return false;', ';'],
  ]),
  ...inFile('flow/list-calls.ts', [
    ['a list of causes has the error alone', 'for (const error of opened) it.gathered.add(error);', ''],
  ]),
  ...inFile('flow/inheritance.ts', [
    [
      'no constructor of a base class runs',
      '? callMaker(it, state, maker, args, node)',
      '? [valued(state, undefinedValue)]',
    ],
  ]),
  ...inFile('syntax/parameters.ts', [['a this parameter gets an argument', 'params.slice(1)', 'params']]),
];
