/**
 * Value of `held` in the response to a request if the collector stops. The hook command then sends
 * the request again, to the next collector.
 */
export const STOPPING = 'stopping';
