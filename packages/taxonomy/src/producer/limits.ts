/** Maximum length of an agent, session, run or tool call id, in UTF-16 code units. */
export const MAX_IDENTIFIER_LENGTH = 512;
