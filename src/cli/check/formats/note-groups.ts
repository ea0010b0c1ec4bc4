/* Groups the notes that have one cause, so that the terminal prints each cause once. */
import { notePlace, type Note } from '../result.ts';

const MAX_PLACES = 5;

/** The parts of a message that differ between places: `send()`, `@Retry`, './kafka', or a.ts:3 after "at". */
const DETAIL = /`[^`]*\(\)`|`@[^`]*`|(?<= )'[^']*'|(?<= at )\S+:\d+/g;

interface NoteGroup {
  /** That of the first note. */
  readonly message: string;
  /** The first few places, and then the count. */
  readonly places: readonly string[];
}

/** A note's place, with the details in which it differs from the printed message. */
function placeWithDetails(note: Note, printed: string): string {
  const known = printed.match(DETAIL);
  const differing = note.message.match(DETAIL)?.filter((detail, index) => detail !== known?.[index]) ?? [];
  return differing.length > 0 ? `${notePlace(note)} (${differing.join(', ')})` : notePlace(note);
}

export function noteGroups(notes: readonly Note[]): NoteGroup[] {
  const byCause = Map.groupBy(notes, ({ message }) => message.replace(DETAIL, ''));
  return Array.from(byCause.values(), (group) => {
    const message = group[0]?.message ?? '';
    const places = group.slice(0, MAX_PLACES).map((note) => placeWithDetails(note, message));
    const rest = group.length - places.length;
    if (rest > 0) places.push(`and ${rest} more; --format concise lists all ${group.length}`);
    return { message, places };
  });
}
