/* Places in the code, told apart by the calls that led to them. */
import type { Location } from '../ir/instructions.ts';

/**
 * A place in the code together with the chain of calls that led to it. Sites are interned: equal sites are
 * the same object.
 */
export class Site {
  static #count = 0;
  readonly id = Site.#count++;
  #children: Map<object, Site> | undefined;
  #chain: readonly Site[] | undefined;

  readonly at: Location;
  /** The call of the function that contains this site; undefined for an entry point. */
  readonly caller: Site | undefined;

  constructor(at: Location, caller?: Site) {
    this.at = at;
    this.caller = caller;
  }

  /** The site of `key` (an instruction, a variable) inside the function that this site calls. */
  child(key: object, at: Location): Site {
    this.#children ??= new Map<object, Site>();
    let child = this.#children.get(key);
    if (!child) {
      child = new Site(at, this);
      this.#children.set(key, child);
    }
    return child;
  }

  /** A site for a related location, such as a literal that this code reads. Without one, this site. */
  beside(at: Location | undefined): Site {
    return at ? this.child(at, at) : this;
  }

  /** This site and its callers, outermost first. The entry point is not among them. */
  get chain(): readonly Site[] {
    return (this.#chain ??= this.caller ? [...this.caller.chain, this] : []);
  }
}

/** The entry point under which a site is reached. */
export const entrySiteOf = (site: Site): Site => (site.caller ? entrySiteOf(site.caller) : site);

export const encloses = (outer: Location, inner: Location): boolean =>
  outer.file === inner.file && outer.start <= inner.start && inner.end <= outer.end;

/** Whether a site is in the range of `outer`, or in a function called from there. */
export function isWithin(site: Site, outer: Site): boolean {
  for (let at: Site | undefined = site; at; at = at.caller) {
    if (at.caller === outer.caller) return encloses(outer.at, at.at);
  }
  return false;
}

/** Whether `site` is the same place as `origin`, but deeper in a recursion. */
export function isRecursion(origin: Site, site: Site): boolean {
  const [before, now] = [origin.chain, site.chain];
  const addedCalls = now.length - before.length;
  if (addedCalls <= 0) return false;

  const divergence = before.findIndex((step, index) => step !== now[index]);
  // The new chain continues the old one, so `origin` is the recursive call itself.
  if (divergence < 0) return origin.at === site.at;
  // The chains end alike, as `publish > send` and `publish > retry > publish > send` do.
  return before
    .slice(divergence)
    .every((step, index) => step.at === now[divergence + index + addedCalls]?.at);
}

/**
 * The scope of a closure that was made in one iteration of a loop. It has its own cells for `variables`, and
 * shares all other variables with `activation`, the call of the function around the loop.
 */
export class Iteration extends Site {
  private readonly activation: Site;
  private readonly variables: readonly object[];

  constructor(activation: Site, variables: readonly object[]) {
    super(activation.at, activation.caller);
    this.activation = activation;
    this.variables = variables;
  }

  override child(key: object, at: Location): Site {
    return this.variables.includes(key) ? super.child(key, at) : this.activation.child(key, at);
  }
}
