// The page registers a browser key with the one-time code in its URL, then signs in with that key.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, EMPTY, METADATA, nullable, NUMBER, prefiltered } from '../schema.js';
import { string } from './parameters.js';

const BROWSER_KEY_INFO = Type.Object({
  id: METADATA,
  name: Type.String(),
  origin: Type.String(),
  token: nullable(METADATA),
  createdAt: NUMBER,
  usedAt: NUMBER,
});
/** A paired browser. It has the rights of the token with id `token`, or the owner's if null. */
export type BrowserKeyInfo = Data<typeof BROWSER_KEY_INFO>;

const ID = string('`id` of the browser key');
/** A secret that the handler returns only to an authorized caller. */
const SECRET = prefiltered(Type.String());

export const BROWSER_KEY_ROUTES = routeTable(
  defineRoute('GET /api/browser-keys', {
    summary: 'paired browsers, and the `current` one if a browser asks',
    scope: 'owner',
    response: Type.Object({
      browserKeys: Type.Array(BROWSER_KEY_INFO),
      current: Type.Optional(METADATA),
    }),
  }),

  defineRoute('POST /api/browser-keys/codes', {
    summary:
      '`path` of the page with a one-time pairing code. ' +
      'Needs the owner token, or a configured token',
    scope: 'observe',
    response: Type.Object({ path: SECRET, expiresAt: NUMBER }),
  }),

  defineRoute('POST /api/browser-keys/phone-codes', {
    summary:
      '`address` at the `public-url` with a one-time code that pairs a phone within ten minutes. ' +
      'The browser of the owner may ask for it, too',
    scope: 'observe',
    response: Type.Object({ address: SECRET, expiresAt: NUMBER }),
  }),

  defineRoute('POST /api/browser-keys', {
    summary:
      'pairs a browser, using a code from `/api/browser-keys/codes`. ' +
      'Its public key is for ECDSA on P-256, as SPKI in base64',
    scope: 'open',
    body: Type.Object({
      code: Type.String(),
      publicKey: Type.String(),
      name: Type.String(),
      previousToken: Type.Optional(Type.String()),
    }),
    response: Type.Object({ id: METADATA }),
    status: 201,
    // Another program on this port may have left its own files in the browser's cache.
    headers: { 'clear-site-data': '"cache"' },
  }),

  defineRoute('POST /api/browser-keys/nonces', {
    summary: 'a `nonce` that a browser signs to get a token',
    scope: 'open',
    response: Type.Object({ nonce: METADATA }),
  }),

  defineRoute('POST /api/browser-keys/{id}/tokens', {
    summary: 'a token for a browser that signed its `id`, the `nonce` and its origin, one per line',
    scope: 'open',
    parameters: { id: ID },
    body: Type.Object({ nonce: Type.String(), signature: Type.String() }),
    response: Type.Object({ token: SECRET }),
  }),

  defineRoute('DELETE /api/browser-keys/{id}', {
    summary: 'revokes a browser key',
    scope: 'owner',
    parameters: { id: ID },
    response: EMPTY,
  }),
);
