// Entry `@aepkit/binding-http/plugin`: the binding as a plugin of an endpoint.
import { integer, type Setting } from '@aepkit/config';
import { defineService, type Plugin, type Service } from '@aepkit/plugin';

import { httpBinding, type HttpBindingOptions } from './http-binding.js';

const settings: Readonly<Record<'max-body-bytes' | 'max-batch', Setting<number>>> = {
  'max-body-bytes': integer({
    default: 16_777_216,
    min: 1024,
    max: 268_435_456,
    unit: 'bytes',
    help: 'Maximum size of one request, after decompression.',
  }),
  'max-batch': integer({
    default: 10_000,
    min: 1,
    max: 1_000_000,
    unit: 'Events',
    help: 'Maximum length of one request.',
  }),
};

/** The limits of a request with Events. */
export type HttpLimits = Required<
  Pick<HttpBindingOptions, 'maxEventBytes' | 'maxBodyBytes' | 'maxLines'>
>;

/** The limits of `POST /events`, for other routes that accept Events. */
export const HTTP_LIMITS: Service<HttpLimits> = defineService('@aepkit/binding-http');

/** Serves `POST /events` and the discovery document (AEP-0003 §3.2, §3.4). */
export const httpPlugin: Plugin<typeof settings> = {
  name: 'http',
  settings,
  provides: [HTTP_LIMITS],
  setup(host, values) {
    const limits = {
      maxEventBytes: values['max-event-bytes'],
      maxBodyBytes: values['max-body-bytes'],
      maxLines: values['max-batch'],
    };
    const binding = httpBinding({
      ...limits,
      hub: host.hub,
      access: host.access,
      endpoints: (path) => host.endpoints(path),
      onRejection: (rejection) => host.log.debug({ rejection }, 'a request was rejected'),
    });
    host.mount('/', binding);
    host.advertise('events', '/events');
    host.provide(HTTP_LIMITS, limits);
  },
};
