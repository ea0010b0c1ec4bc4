import * as clients from './index.js';

/** The profiles. The build replaces this module with one that loads them at the first call (see tsdown.config.ts). */
export const loadClients = (): typeof clients => clients;
