/*
 * Which built-ins are harmless, and in what sense. A name is a path such as `JSON.parse`, or
 * `crypto:createHash` for an export of a Node.js module.
 */

/**
 * The globals and modules whose functions do no I/O, and so cannot recover a producer. Some change an
 * argument, as `Object.assign` does. The pattern matches the start of a name, so its look-ahead leaves out an
 * error class that starts like a built-in, such as `JSONError`.
 */
export const COMPUTING_BUILT_INS =
  /^(?:JSON|Math|Number|String|BigInt|Symbol|Object|Array|Buffer|Date|Temporal|RegExp|Reflect|Intl|URL|Uint8Array|TextEncoder|TextDecoder|parseInt|parseFloat|isNaN|encodeURIComponent|clear(?:Timeout|Interval|Immediate)|(?:path|crypto|zlib):|util:(?:inspect|format|types|styleText|isDeepStrictEqual)|timers:Timeout)(?![a-z]*Error)/;

/** Whether a global's functions only return a value, and neither change nor store their arguments. */
export const isValueNamespace = (name: string): boolean =>
  /^(?:JSON|Math|Date|String|Number|Array)$/.test(name);

/** Built-ins without effects that accept null and undefined. `JSON.stringify` still throws for a BigInt. */
const CONVERSIONS =
  /^(?:String|Number|Boolean|Date|(?:Aggregate|Range|Type)?Error|parse(?:Int|Float)|JSON\.stringify|(?:Math|Date)\.\w+)$/;

/** Built-ins without effects that may throw for null or undefined, as `Object.keys` does. */
const OTHERS_WITHOUT_EFFECT =
  /^(?:BigInt|Set|Map|Buffer\.(?:from|alloc|concat)|(?:Number|Array)\.\w+|Object\.(?:keys|values|entries|fromEntries)|Promise\.(?:all|allSettled|resolve|reject)|process\.(?:uptime|hrtime))$/;

/** Whether a fix may delete or skip a call. It may not for `JSON.parse`, which refuses bad input. */
export const isRemovableBuiltIn = (name: string): boolean =>
  CONVERSIONS.test(name) || OTHERS_WITHOUT_EFFECT.test(name);

/** Whether a call survives data that is null or undefined, such as a record without a key. */
export const acceptsMissingArguments = (name: string): boolean =>
  CONVERSIONS.test(name) || /^(?:Promise|setTimeout|\w*Error|console\.\w+)$/.test(name);
