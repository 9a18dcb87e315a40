// Limits that the routes enforce and the client pages by. They live apart from the routes, so that
// the client doesn't load the schemas.

/** The maximum for the `chars` parameter, which leaves all text untruncated. */
export const WHOLE_TEXT_CHARS = 16_777_216;

/** Maximum number of sessions or rows that one request returns. */
export const MAX_PAGE_ROWS = 500;

/** Maximum length of a reply, in UTF-16 code units. */
export const MAX_REPLY_CHARS = 20_000;
