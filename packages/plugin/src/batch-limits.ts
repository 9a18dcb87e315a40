import type { EndpointValues } from '@aepkit/config';

/** The limits of a request with Events. They are the same for every binding and route. */
export interface BatchLimits {
  readonly maxEventBytes: number;
  /** Maximum size of the request in bytes, after decompression. */
  readonly maxBodyBytes: number;
  /** Maximum number of its Events. */
  readonly maxLines: number;
}

/** Returns the limits that the settings of an endpoint give. */
export function toBatchLimits(values: EndpointValues): BatchLimits {
  return {
    maxEventBytes: values['max-event-bytes'],
    maxBodyBytes: values['max-body-bytes'],
    maxLines: values['max-batch'],
  };
}
