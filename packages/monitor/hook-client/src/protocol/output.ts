/**
 * A response header that tells the hook to print `{}` if it has no other output. Its value is
 * ignored, so a response can't make the hook print anything else.
 */
export const EXPECTS_JSON_HEADER = 'aep-expects-json';
