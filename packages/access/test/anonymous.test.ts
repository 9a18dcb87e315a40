import { describe, expect, it } from 'vitest';

import { AccessConfigError, type AccessOptions, type Scope } from '../src/index.js';
import { access, ALL, bearer, EMIT, OBSERVE, request, TOKENS, verdict } from './request.js';

const mixed = access({ tokens: TOKENS, anonymous: ['emit', 'observe'] });

const refused = (options: Partial<AccessOptions>): string => {
  try {
    access(options);
    return 'passes';
  } catch (error) {
    if (!(error instanceof AccessConfigError)) throw error;
    return error.code;
  }
};

describe('the option anonymous with tokens', () => {
  it('grants its scopes to callers without a token, but never control [B-212]', () => {
    const anybody = mixed.admit(request(), 'observe');
    expect([anybody.name, anybody.authenticated, [...anybody.scopes]]).toEqual([
      'anonymous',
      false,
      ['emit', 'observe'],
    ]);
    expect(verdict(() => mixed.admit(request(), 'control'))).toBe('insufficient-scope 403');
    const watching = access({ tokens: TOKENS, anonymous: ['observe'] });
    expect(verdict(() => watching.admit(request(), 'emit'))).toBe('insufficient-scope 403');
    expect(verdict(() => watching.admit(request(), 'observe'))).toBe('passes');
  });

  it('limits callers without a token to names and numbers by default', () => {
    expect([
      mixed.admit(request(), 'observe').ceiling,
      access({ anonymousCeiling: 'full' }).admit(request(), 'observe').ceiling,
    ]).toEqual(['metadata', 'full']);
    expect(mixed.admit(request(bearer(OBSERVE)), 'observe').ceiling).toBeUndefined();
  });

  it('does not change the scopes of a token [B-212]', () => {
    const owner = mixed.admit(request(bearer(ALL)), 'control');
    expect([owner.name, owner.authenticated]).toEqual(['admin', true]);
    expect(verdict(() => mixed.admit(request(bearer(EMIT)), 'observe'))).toBe(
      'insufficient-scope 403',
    );
    expect(mixed.admit(request({ queryToken: ALL }), 'control', { queryToken: true }).name).toBe(
      'admin',
    );
  });

  it.each([
    ['an unknown token', bearer('wrong-token-0123456789')],
    ['no bearer token', { headers: { authorization: 'Basic abc' } }],
    ['an empty header', { headers: { authorization: '' } }],
    ['two tokens', { headers: { authorization: `Bearer ${ALL}, Bearer ${ALL}` } }],
  ])('rejects %s, even if no token is needed [B-027]', (_, info) => {
    for (const scope of ['emit', 'observe', 'control'] as const) {
      expect(verdict(() => mixed.admit(request(info), scope))).toBe('invalid-token 401');
    }
    expect(verdict(() => mixed.authenticate(request(info)))).toBe('invalid-token 401');
  });

  it('tells a sender whose token is an unset variable what has happened', () => {
    expect(() => mixed.admit(request(bearer('undefined')), 'emit')).toThrow('has none configured');
  });

  it('rejects a wrong token in the URL, and any token in the URL on other routes', () => {
    expect(
      verdict(() =>
        mixed.admit(request({ queryToken: 'wrong-token-0123456789' }), 'observe', {
          queryToken: true,
        }),
      ),
    ).toBe('invalid-token 401');
    expect(
      verdict(() => mixed.admit(request({ queryToken: '' }), 'observe', { queryToken: true })),
    ).toBe('invalid-token 401');
    expect(verdict(() => mixed.admit(request({ queryToken: ALL }), 'emit'))).toBe(
      'query-token-not-allowed 401',
    );
    expect(
      verdict(() =>
        access({ tokens: TOKENS, anonymous: ['observe'], queryTokens: false }).admit(
          request({ queryToken: ALL }),
          'observe',
          { queryToken: true },
        ),
      ),
    ).toBe('query-token-not-allowed 401');
  });

  it('rejects requests from other machines, with and without a token [B-172]', () => {
    for (const info of [
      { headers: { 'x-forwarded-for': '203.0.113.7' } },
      { headers: { forwarded: 'for=203.0.113.7', ...bearer(ALL).headers } },
      { ...bearer(ALL), remoteAddress: '203.0.113.7' },
    ]) {
      expect(verdict(() => mixed.admit(request(info), 'observe'))).toBe(
        'proxied-without-token 403',
      );
      expect(verdict(() => mixed.checkOrigin(request(info)))).toBe('proxied-without-token 403');
    }
  });

  it('rejects pages of other websites', () => {
    expect(
      verdict(() =>
        mixed.admit(request({ headers: { origin: 'http://evil.example' } }), 'observe'),
      ),
    ).toBe('origin-not-allowed 403');
    expect(verdict(() => mixed.admit(request({ host: 'evil.example' }), 'observe'))).toBe(
      'host-not-allowed 421',
    );
  });

  it('cannot be used with an address that other machines can reach [B-172]', () => {
    const anonymous: readonly Scope[] = ['observe'];
    expect(refused({ tokens: TOKENS, anonymous, host: '0.0.0.0', tls: true })).toBe(
      'token-required',
    );
    expect(refused({ tokens: TOKENS, anonymous, publicUrls: ['https://aep.example'] })).toBe(
      'token-required',
    );
    expect(refused({ tokens: TOKENS, anonymous: [], host: '0.0.0.0', tls: true })).toBe('passes');
  });

  it.each([
    ['control', ['control']],
    ['control among others', ['emit', 'control']],
    ['no scope', ['everything']],
    ['no list', 'emit'],
    ['no text', [null]],
  ])('cannot be %s', (_, anonymous) => {
    expect(refused({ tokens: TOKENS, anonymous: anonymous as readonly Scope[] })).toBe(
      'invalid-scope',
    );
    expect(refused({ anonymous: anonymous as readonly Scope[] })).toBe('invalid-scope');
  });

  it('can be nothing, with tokens and without', () => {
    expect(() => access({ tokens: TOKENS, anonymous: [] }).authenticate(request())).toThrow(
      'a bearer token is needed',
    );
    expect(verdict(() => access({ tokens: TOKENS, anonymous: [] }).authenticate(request()))).toBe(
      'missing-token 401',
    );
    expect(verdict(() => access({ anonymous: [] }).admit(request(), 'observe'))).toBe(
      'missing-token 401',
    );
  });

  it('ignores tokens if none is configured', () => {
    const open = access({ anonymous: ['emit', 'observe'] });
    expect(verdict(() => open.admit(request(bearer('whatever-0123456789')), 'observe'))).toBe(
      'passes',
    );
  });
});

describe('behind a proxy that terminates TLS', () => {
  const proxy = { tlsTerminatedByProxy: true };
  const forwarded = request({ headers: { ...bearer(ALL).headers, via: '1.1 proxy' } });

  it.each<[string, Partial<AccessOptions>, string]>([
    ['tokens and anonymous', { tokens: TOKENS, anonymous: ['observe'] }, 'passes'],
    ['only an owner token', { ownerToken: ALL }, 'proxied-without-token 403'],
    ['only a limited owner token', { limitedOwnerToken: ALL }, 'proxied-without-token 403'],
  ])('with %s, a caller that looks local needs a token [B-172]', (_, options, remote) => {
    const proxied = access({ ...proxy, ...options });
    expect({
      stranger: verdict(() => proxied.admit(request(), 'observe')),
      local: verdict(() => proxied.admit(request(bearer(ALL)), 'observe')),
      remote: verdict(() => proxied.admit(forwarded, 'observe')),
    }).toEqual({ stranger: 'missing-token 401', local: 'passes', remote });
  });

  it('a server whose only callers were anonymous asks for a token', () => {
    expect(refused(proxy)).toBe('token-required');
    expect(refused({ ...proxy, anonymous: ['emit'] })).toBe('token-required');
  });

  it('a server that starts closed can still get its tokens later', () => {
    const closed = access({ ...proxy, anonymous: [] });
    closed.setTokens(TOKENS);
    expect(verdict(() => closed.admit(forwarded, 'observe'))).toBe('passes');
  });
});
