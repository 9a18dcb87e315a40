// How a phone reaches the monitor, and how the monitor reaches the phone.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT, EMPTY, METADATA } from '../schema.js';

/** `url` is the address at which Tailscale serves this monitor, or null. */
const TAILSCALE = Type.Object({ installed: Type.Boolean(), url: CONTENT });

export const PHONE_ROUTES = routeTable(
  defineRoute('GET /api/tailscale', {
    summary: 'whether Tailscale is installed, and the `url` at which it serves this monitor',
    scope: 'owner',
    response: TAILSCALE,
  }),

  defineRoute('PUT /api/tailscale', {
    summary: 'serves this monitor in your tailnet, and adds that address to `public-url`',
    scope: 'owner',
    response: TAILSCALE,
  }),

  defineRoute('DELETE /api/tailscale', {
    summary: 'undoes `PUT`',
    scope: 'owner',
    response: TAILSCALE,
  }),

  defineRoute('GET /api/push', {
    summary: 'the `publicKey` for subscribing to Web Push',
    scope: 'control',
    response: Type.Object({ publicKey: METADATA }),
  }),

  defineRoute('PUT /api/push', {
    summary: 'sends notifications to the calling browser. The body is its push subscription',
    scope: 'control',
    body: Type.Object({
      endpoint: Type.String(),
      keys: Type.Object({ p256dh: Type.String(), auth: Type.String() }),
    }),
    maxBodyBytes: 4096,
    response: EMPTY,
  }),

  defineRoute('DELETE /api/push', {
    summary: 'stops sending notifications to the calling browser',
    scope: 'control',
    response: EMPTY,
  }),

  defineRoute('GET /api/push/browsers', {
    summary: 'ids of the browser keys that get notifications',
    scope: 'owner',
    response: Type.Object({ ids: Type.Array(METADATA) }),
  }),
);
