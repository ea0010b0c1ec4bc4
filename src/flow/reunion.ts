import { type Outcome, inState, isSame, merged } from './outcome.js';
import type { Fact, State } from './state.js';

/*
 * A condition splits a way: by the rows that an error can be, or by what is assumed of an unknown value. Where the parts have come to the
 * same they are one way again. Otherwise each condition that only chooses a line for the log would double the ways behind it.
 */

/** Joins outcomes as {@link merged} does, and those that differ in nothing but the answer to one question. */
export function reunited(outcomes: readonly Outcome[]): readonly Outcome[] {
  const distinct = merged(outcomes);
  if (distinct.length < 2) return distinct;
  const kept: (Outcome | undefined)[] = [...distinct];
  const places = new Map<number, number[]>();
  for (const [place, { state }] of distinct.entries()) {
    const alike = places.get(state.outline);
    if (!alike) places.set(state.outline, [place]);
    else {
      alike.push(place);
      unite(kept, place, alike);
    }
  }
  return kept.filter((outcome) => outcome !== undefined);
}

/** Makes the outcome at a place one with another, in the earlier place of the two, and that with a third, as long as there is one. */
function unite(outcomes: (Outcome | undefined)[], place: number, alike: readonly number[]): void {
  for (const other of alike) {
    const [first, second] = other < place ? [other, place] : [place, other];
    const both = other === place ? undefined : united(outcomes[first], outcomes[second]);
    if (!both) continue;
    outcomes[first] = both;
    outcomes[second] = undefined;
    unite(outcomes, first, alike);
    return;
  }
}

/** The outcome that stands for two of one outline, and for no more; undefined where there is none. */
function united(a: Outcome | undefined, b: Outcome | undefined): Outcome | undefined {
  if (!a || a.how !== b?.how || a.label !== b.label || a.value.key !== b.value.key) return undefined;
  const { state: ours } = a;
  const { state: theirs } = b;
  if (!ours.knowsAsMuchAs(theirs)) return undefined;
  const apart = ours.firstApartFrom(theirs);
  // A way that assumes less than another one stands for that one, too.
  if (!apart) return inState(a, ours.joinedWith(theirs));
  if (!theirs.firstApartFrom(ours)) return inState(a, theirs.joinedWith(ours));
  const whole = widened(ours, apart.id, apart.fact.is, theirs);
  const other = widened(theirs, apart.id, apart.fact.is, ours);
  return whole.matches(other) ? inState(a, whole.joinedWith(other)) : undefined;
}

/** A state in which a question has the answer of another state, too. */
function widened(state: State, id: string, kind: Fact['is'], other: State): State {
  if (kind === 'assumption') return state.withoutFact(kind, id);
  const ours = state.fact('error', id);
  const theirs = other.fact('error', id);
  // What follows an error's text has to be wrong for all of its rows, so more of them would hide a mistake.
  return ours && theirs && !ours.sorted
    ? state.withFact(id, { ...ours, mask: ours.mask | theirs.mask })
    : state;
}

/** The two ways on from a condition: where they come to the same, it does not matter what an error's text has said in between. */
export function rejoined(before: State, yes: readonly Outcome[], no: readonly Outcome[]): readonly Outcome[] {
  const asked = before
    .factsOf('error')
    .flatMap(([id, { sorted }]) =>
      !sorted && yes.some((o) => o.state.fact('error', id)?.sorted === true) ? [id] : [],
    );
  if (asked.length === 0) return [...yes, ...no];
  const whole = ({ state, ...rest }: Outcome): Outcome => ({
    ...rest,
    state: asked.reduce((s, id) => {
      const fact = s.fact('error', id);
      return fact ? s.withFact(id, { ...fact, sorted: false }) : s;
    }, state),
  });
  const left = [...no];
  const joined = yes.map((one) => {
    const both = whole(one);
    const at = left.findIndex((other) => isSame(whole(other), both));
    if (at < 0) return one;
    left.splice(at, 1);
    return both;
  });
  return [...joined, ...left];
}
