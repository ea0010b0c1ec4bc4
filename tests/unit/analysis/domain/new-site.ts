import { Site } from '../../../../src/analysis/domain/sites.ts';

/** A site that equals no other. */
export const newSite = (): Site => new Site({ file: 'text.ts', start: 0, end: 1, line: 1, column: 0 });
