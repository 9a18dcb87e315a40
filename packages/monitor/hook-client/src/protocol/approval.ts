/** The `held` value when the collector shuts down. The hook resends its request to the next one. */
export const STOPPING = 'stopping';
