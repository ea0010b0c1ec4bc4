export const geometricMean = (ratios: readonly number[]): number =>
  Math.exp(ratios.reduce((sum, ratio) => sum + Math.log(ratio), 0) / ratios.length);

export function median(ratios: readonly number[]): number {
  const sorted = ratios.toSorted((a, b) => a - b);
  return geometricMean(sorted.slice((sorted.length - 1) >> 1, (sorted.length >> 1) + 1));
}

export const withRange = (ratios: readonly number[]): string =>
  `${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`;
