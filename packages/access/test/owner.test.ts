import { describe, expect, it } from 'vitest';

import { access, ALL, bearer, request, TOKENS, verdict } from './request.js';

const OWNER = 'owner-key-0123456789';
const open = access({ ownerToken: OWNER });
const guarded = access({
  host: '0.0.0.0',
  tls: true,
  tokens: TOKENS,
  ownerToken: OWNER,
  publicUrls: ['https://aep.example'],
});

describe('the key of the owner', () => {
  it('has all rights, and configured tokens lack the right of the owner', () => {
    for (const endpoint of [open, guarded]) {
      for (const scope of ['emit', 'observe', 'control', 'owner'] as const) {
        expect(endpoint.admit(request(bearer(OWNER)), scope).name).toBe('owner');
      }
    }
    expect(verdict(() => guarded.admit(request(bearer(ALL)), 'owner'))).toBe(
      'insufficient-scope 403',
    );
    expect(verdict(() => open.admit(request(), 'owner'))).toBe('insufficient-scope 403');
    expect(verdict(() => guarded.admit(request(), 'owner'))).toBe('missing-token 401');
  });

  it.each([
    ['from another machine', { remoteAddress: '192.0.2.7' }],
    ['through a proxy', { headers: { 'x-forwarded-for': '192.0.2.7' } }],
    ['to a public address', { host: 'aep.example' }],
    ['to an address of the network', { host: '192.0.2.1:4000' }],
  ])('lacks the right of the owner %s', (_, info) => {
    const made = request({
      ...info,
      headers: { ...('headers' in info ? info.headers : {}), ...bearer(OWNER).headers },
    });
    expect(verdict(() => guarded.admit(made, 'owner'))).toBe('insufficient-scope 403');
    expect(guarded.admit(made, 'control').name).toBe('owner');
  });

  it('opens the endpoint to no other machine [B-172]', () => {
    expect(() => access({ ownerToken: OWNER, host: '0.0.0.0', tls: true })).toThrow(
      expect.objectContaining({ code: 'token-required' }) as Error,
    );
    expect(
      verdict(() =>
        open.admit(request({ ...bearer(OWNER), remoteAddress: '192.0.2.7' }), 'observe'),
      ),
    ).toBe('proxied-without-token 403');
    expect(
      verdict(() =>
        access({ ownerToken: OWNER, anonymous: [] }).admit(
          request({ ...bearer(OWNER), remoteAddress: '192.0.2.7' }),
          'observe',
        ),
      ),
    ).toBe('proxied-without-token 403');
  });
});
