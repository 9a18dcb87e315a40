/**
 * Maximum length of an identifier, such as that of an agent, session, run or tool call, in UTF-16
 * code units.
 */
export const MAX_IDENTIFIER_LENGTH = 512;
