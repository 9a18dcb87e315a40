import { AccessError, type AccessErrorCode } from '@aepkit/access';
import { EnvelopeError } from '@aepkit/envelope';
import { ENVELOPE_ERROR_CODES } from '@aepkit/envelope/helpers';
import { HubError, type HubErrorCode } from '@aepkit/hub';
import { toRejection } from '@aepkit/hub/batch';
import { describe, expect, it } from 'vitest';

describe('toRejection', () => {
  it.each(ENVELOPE_ERROR_CODES.map((code) => [code, code === 'too-large' ? 413 : 400] as const))(
    'toRejection answers the envelope code %s with %i',
    (code, status) => {
      const error = new EnvelopeError({
        code,
        path: '$.x',
        section: 'AEP-0001 §5',
        message: 'says',
      });
      expect(toRejection(error, { index: 3, line: 5 })).toMatchObject({
        status,
        code: status === 413 ? 'too-large' : 'invalid-event',
        message: 'says',
        members: { code, path: '$.x', index: 3, line: 5 },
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
  ])('toRejection answers the hub code %s with %i %s', (code, status, error) => {
    expect(toRejection(new HubError(code, 'says'), { index: 1, line: 2 })).toMatchObject({
      status,
      code: error,
      message: 'says',
      members: { code, index: 1, line: 2 },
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
  ])('toRejection answers the access code %s with %i %s', (code, status, error) => {
    const thrown = new AccessError(code, 'says');
    expect(thrown.status).toBe(status);
    expect(toRejection(thrown)).toMatchObject({
      status,
      code: error,
      message: 'says',
      headers: status === 401 ? { 'www-authenticate': 'Bearer' } : {},
      members: { code },
    });
  });

  it('toRejection says which Event the hub has rejected', () => {
    const error = new HubError('unauthorized', 'says', { index: 2 });
    expect(toRejection(error).members).toMatchObject({ index: 2 });
  });

  it('toRejection hides an unknown error', () => {
    const secret = Object.assign(new Error('secret'), { code: 'invalid-event' });
    for (const thrown of [secret, undefined]) {
      expect(toRejection(thrown)).toMatchObject({
        status: 500,
        code: 'internal-error',
        message: 'the request could not be handled',
        members: {},
      });
    }
  });
});
