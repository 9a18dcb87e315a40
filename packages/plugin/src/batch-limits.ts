import type { EndpointValues } from '@aepkit/config';

/** Limits on a request that carries Events. They are the same for every binding and route. */
export interface BatchLimits {
  readonly maxEventBytes: number;
  /** Maximum size of the request in bytes, after decompression. */
  readonly maxBodyBytes: number;
  /** Maximum Events per request. */
  readonly maxLines: number;
}

/** Returns the batch limits defined by an endpoint's settings. */
export function toBatchLimits(values: EndpointValues): BatchLimits {
  return {
    maxEventBytes: values['max-event-bytes'],
    maxBodyBytes: values['max-body-bytes'],
    maxLines: values['max-batch'],
  };
}
