import { Access, AccessError, type AccessErrorCode } from '@aepkit/access';
import { EnvelopeError } from '@aepkit/envelope';
import { ENVELOPE_ERROR_CODES } from '@aepkit/envelope/internal';
import { describe, expect, it } from 'vitest';

import { createBackend, createHub, HubError, type HubErrorCode } from '../src/index.js';

const backend = createBackend({ hub: createHub(), access: new Access({ host: '127.0.0.1' }) });
const reject = (error: unknown) => backend.reject('test', error);

describe('Backend.reject', () => {
  it.each(ENVELOPE_ERROR_CODES.map((code) => [code, code === 'too-large' ? 413 : 400] as const))(
    'the backend answers the envelope code %s with %i',
    (code, status) => {
      const error = new EnvelopeError({
        code,
        path: '$.x',
        section: 'AEP-0001 §5',
        message: 'says',
      });
      expect(reject(error)).toMatchObject({
        status,
        code: status === 413 ? 'too-large' : 'invalid-event',
        message: 'says',
        members: { code, path: '$.x' },
      });
    },
  );

  it.each<[HubErrorCode, number, string]>([
    ['invalid-event', 400, 'invalid-event'],
    ['unauthorized', 403, 'forbidden'],
    ['command-refused', 403, 'command-refused'],
    ['invalid-filter', 400, 'invalid-filter'],
    ['limit-exceeded', 400, 'limit-exceeded'],
    ['unavailable', 503, 'unavailable'],
    ['overloaded', 503, 'overloaded'],
    ['closing', 503, 'closing'],
  ])('the backend answers the hub code %s with %i %s', (code, status, error) => {
    expect(reject(new HubError(code, 'says'))).toMatchObject({
      status,
      code: error,
      message: 'says',
      members: { code },
    });
  });

  it.each<[AccessErrorCode, number, string]>([
    ['missing-token', 401, 'unauthorized'],
    ['invalid-token', 401, 'unauthorized'],
    ['query-token-not-allowed', 401, 'unauthorized'],
    ['insufficient-scope', 403, 'forbidden'],
    ['host-not-allowed', 421, 'host-not-allowed'],
    ['origin-not-allowed', 403, 'origin-not-allowed'],
    ['proxied-without-token', 403, 'proxied-without-token'],
  ])('the backend answers the access code %s with %i %s', (code, status, error) => {
    const thrown = new AccessError(code, 'says');
    expect(thrown.status).toBe(status);
    expect(reject(thrown)).toMatchObject({
      status,
      code: error,
      message: 'says',
      headers: status === 401 ? { 'www-authenticate': 'Bearer' } : {},
      members: { code },
    });
  });

  it('the backend says which Event the hub has rejected', () => {
    const error = new HubError('unauthorized', 'says', { index: 2 });
    expect(reject(error).members).toMatchObject({ index: 2 });
  });

  it('the backend hides an unknown error', () => {
    const secret = Object.assign(new Error('secret'), { code: 'invalid-event' });
    for (const thrown of [secret, undefined]) {
      expect(reject(thrown)).toMatchObject({
        status: 500,
        code: 'internal-error',
        message: 'internal error. See the endpoint log for details',
        members: {},
      });
    }
  });
});
