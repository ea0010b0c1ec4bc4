import type { Library } from './library.ts';

/** The tests for membership in a list, with which a handler can list its errors. */
export const MEMBERSHIP: Library = {
  source: `
function includes(collection, value) {
  if (isUnknown(collection) || typeof collection === 'string' || Array.isArray(collection)) {
    return collection.includes(value);
  }
  return Object.values(collection ?? {}).includes(value);
}
function isIncludedIn(value, list) {
  return isUnknown(list) || list ? list.includes(value) : unknown(value);
}
`,
  exports: {
    'lodash:includes': 'includes',
    'underscore:includes': 'includes',
    'underscore:contains': 'includes',
    'ramda:includes': 'isIncludedIn',
    'remeda:isIncludedIn': 'isIncludedIn',
  },
};
