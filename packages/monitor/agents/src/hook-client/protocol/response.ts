/** The `held` value when the monitor shuts down. The hook resends its request to the next one. */
export const STOPPING = 'stopping';

/**
 * A response header that tells the hook to print `{}`, for a caller without an adapter. Some take
 * silence for an error. Its value is ignored, so a response can't make the hook print anything
 * else.
 */
export const EXPECTS_JSON_HEADER = 'aep-expects-json';
