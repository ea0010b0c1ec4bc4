import * as clients from './index.ts';

/** The profiles. In the bundle, deferred.ts takes the place of this module. */
export const loadClients = (): typeof clients => clients;
