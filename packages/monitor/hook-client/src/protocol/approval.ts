/**
 * Value of `held` in the response to a question if the collector stops. The hook command then sends
 * the question again, to the next collector.
 */
export const STOPPING = 'stopping';
