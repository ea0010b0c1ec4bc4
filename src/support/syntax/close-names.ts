/** The edit distance, counting a swap of neighbours as one edit. */
function distance(a: string, b: string): number {
  const rows: number[][] = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const cost = a[i - 1] === b[j - 1] ? 0 : 1;
      let best = Math.min(at(rows, i - 1, j) + 1, (row[j - 1] ?? 0) + 1, at(rows, i - 1, j - 1) + cost);
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
        best = Math.min(best, at(rows, i - 2, j - 2) + 1);
      }
      row.push(best);
    }
    rows.push(row);
  }
  return at(rows, a.length, b.length);
}

const at = (rows: readonly (readonly number[])[], i: number, j: number): number => rows[i]?.[j] ?? 0;

/** Up to three names that a text may be a misspelling of, the closest first. */
export function closeNames(text: string, names: readonly string[]): readonly string[] {
  const asked = text.toLowerCase();
  return (
    names
      .map((name) => {
        const lower = name.toLowerCase();
        const isPartOfName = asked.length > 3 && lower.includes(asked);
        return { name, edits: isPartOfName ? 1 : distance(asked, lower) };
      })
      // Two edits are allowed, or one in four characters if that is more.
      .filter(({ name, edits }) => edits <= Math.max(2, Math.min(name.length, text.length) / 4))
      .sort((a, b) => a.edits - b.edits || a.name.length - b.name.length)
      .slice(0, 3)
      .map(({ name }) => name)
  );
}
