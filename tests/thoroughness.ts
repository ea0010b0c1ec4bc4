/** Whether all is tried, however long it takes: `PROVE=all`. Otherwise a sample is, where all would take minutes. */
export const IS_EXHAUSTIVE = process.env['PROVE'] === 'all';
