/** Strings and escapes are matched too, so that the slashes in `'http://host'` start no comment. */
const STRING_OR_COMMENT = /(\\.|'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`[^`\n]*`)|\/\/.*|\/\*[^]*?\*\//g;

/** A text without any comment. It may also lose a part of a multi-line template or a regular expression. */
export const withoutAllComments = (text: string): string => text.replace(STRING_OR_COMMENT, '$1 ');
