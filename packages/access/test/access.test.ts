import { describe, expect, it } from 'vitest';

import { AccessError, parseTokenFile } from '../src/index.js';
import { singleToken } from '../src/tokens.js';
import { access, ALL, bearer, EMIT, OBSERVE, request, TOKENS, verdict } from './request.js';

describe('with tokens', () => {
  const guarded = access({ tokens: TOKENS });

  it('accepts Authorization: Bearer and returns the caller [B-173]', () => {
    const principal = guarded.admit(request(bearer(EMIT)), 'emit');
    expect(principal.name).toBe('hooks');
    expect(principal.authenticated).toBe(true);
    expect([...principal.scopes]).toEqual(['emit']);
  });

  it('requires a token also on this machine [B-027, B-171]', () => {
    expect(verdict(() => guarded.admit(request({ remoteAddress: '127.0.0.1' }), 'emit'))).toBe(
      'missing-token 401',
    );
    expect(verdict(() => guarded.authenticate(request()))).toBe('missing-token 401');
  });

  it('rejects a missing or wrong token with 401, and a missing scope with 403 [B-027]', () => {
    const rejections = [
      request(),
      request(bearer('wrong-token-0123456789')),
      request(bearer(EMIT)),
    ].map((info) => {
      try {
        guarded.admit(info, 'observe');
      } catch (error) {
        if (error instanceof AccessError) return [error.code, error.status, error.wwwAuthenticate];
      }
      return undefined;
    });
    expect(rejections).toEqual([
      ['missing-token', 401, 'Bearer'],
      ['invalid-token', 401, 'Bearer'],
      ['insufficient-scope', 403, undefined],
    ]);
  });

  it('grants exactly the scopes of the token', () => {
    const rows = [EMIT, OBSERVE, ALL].map((token) =>
      (['emit', 'observe', 'control'] as const).map((scope) =>
        verdict(() => guarded.admit(request(bearer(token)), scope)),
      ),
    );
    const no = 'insufficient-scope 403';
    expect(rows).toEqual([
      ['passes', no, no],
      [no, 'passes', no],
      ['passes', 'passes', 'passes'],
    ]);
  });

  it('accepts requests through a proxy if they have a token', () => {
    const info = { headers: { ...bearer(ALL).headers, 'x-forwarded-for': '203.0.113.7' } };
    expect(verdict(() => guarded.admit(request(info), 'observe'))).toBe('passes');
  });

  it('accepts a token that was configured by its hash', () => {
    const [entry] = parseTokenFile(`ci emit ${EMIT}`);
    expect(access({ tokens: [entry!] }).admit(request(bearer(EMIT)), 'emit').name).toBe('ci');
    expect(
      verdict(() => access({ tokens: [entry!] }).admit(request(bearer(entry!.token)), 'emit')),
    ).toBe('invalid-token 401');
  });

  it('singleToken has all scopes', () => {
    const principal = access({ tokens: [singleToken(ALL)] }).admit(request(bearer(ALL)), 'control');
    expect(principal.name).toBe('default');
  });
});

describe('a token in the URL', () => {
  const guarded = access({ tokens: TOKENS });
  const inUrl = { queryToken: OBSERVE };

  it('is only accepted on routes that allow it [B-174]', () => {
    expect(guarded.admit(request(inUrl), 'observe', { queryToken: true }).name).toBe('board');
    expect(verdict(() => guarded.admit(request(inUrl), 'observe'))).toBe(
      'query-token-not-allowed 401',
    );
    expect(verdict(() => guarded.admit(request(inUrl), 'observe', { queryToken: false }))).toBe(
      'query-token-not-allowed 401',
    );
  });

  it('can be turned off for the whole endpoint [B-174]', () => {
    const strict = access({ tokens: TOKENS, queryTokens: false });
    expect(verdict(() => strict.admit(request(inUrl), 'observe', { queryToken: true }))).toBe(
      'query-token-not-allowed 401',
    );
  });

  it('is rejected if it is unknown, empty or invalid', () => {
    for (const queryToken of [
      'wrong-token-0123456789',
      '',
      'a b',
      `${OBSERVE},${OBSERVE}`,
      'é'.repeat(20),
    ]) {
      expect(
        verdict(() => guarded.admit(request({ queryToken }), 'observe', { queryToken: true })),
      ).toBe('invalid-token 401');
    }
  });

  it('is ignored if the request has an Authorization header', () => {
    const both = (header: string, queryToken: string) =>
      verdict(() =>
        guarded.admit(request({ headers: { authorization: header }, queryToken }), 'observe', {
          queryToken: true,
        }),
      );
    expect(both(`Bearer ${OBSERVE}`, 'wrong-token-0123456789')).toBe('passes');
    expect(both('Bearer wrong-token-0123456789', OBSERVE)).toBe('invalid-token 401');
    expect(both('Basic dXNlcjpwYXNz', OBSERVE)).toBe('invalid-token 401');
    expect(
      verdict(() => guarded.admit(request({ ...bearer(OBSERVE), queryToken: 'x' }), 'observe')),
    ).toBe('passes');
  });
});

describe('without tokens', () => {
  const open = access();

  it('callers on this machine can emit, but not read', () => {
    const principal = open.admit(request(), 'emit');
    expect(principal.name).toBe('anonymous');
    expect(principal.authenticated).toBe(false);
    expect([...principal.scopes]).toEqual(['emit']);
    const local = request({ host: '[::1]:4000', remoteAddress: '::ffff:127.0.0.1' });
    expect(verdict(() => open.admit(local, 'emit'))).toBe('passes');
    for (const scope of ['observe', 'metrics'] as const) {
      expect(() => open.admit(local, scope)).toThrow('reading needs a token');
    }
  });

  it('callers on this machine cannot control [B-212, E-119]', () => {
    expect(verdict(() => open.admit(request({ remoteAddress: '127.0.0.1' }), 'control'))).toBe(
      'insufficient-scope 403',
    );
    expect(verdict(() => open.admit(request(bearer(ALL)), 'control'))).toBe(
      'insufficient-scope 403',
    );
    expect(open.authenticate(request(bearer(ALL))).authenticated).toBe(false);
  });

  it.each([
    ['forwarded', 'for=203.0.113.7'],
    ['x-forwarded-for', '203.0.113.7'],
    ['x-forwarded-for', ''],
    ['x-forwarded-host', 'aep.example'],
    ['x-forwarded-proto', 'https'],
    ['x-real-ip', '203.0.113.7'],
    ['via', '1.1 proxy'],
    ['cf-connecting-ip', '203.0.113.7'],
    ['true-client-ip', '203.0.113.7'],
    ['x-client-ip', '127.0.0.1'],
  ])('rejects a request with the proxy header %s: %s [B-172]', (name, value) => {
    const info = request({ headers: { [name]: value } });
    expect(verdict(() => open.admit(info, 'observe'))).toBe('proxied-without-token 403');
    expect(verdict(() => open.admit({ ...info, headerNames: ['host', name] }, 'observe'))).toBe(
      'proxied-without-token 403',
    );
    expect(verdict(() => open.checkOrigin(info))).toBe('proxied-without-token 403');
    expect(verdict(() => open.checkDiscovery(info))).toBe('proxied-without-token 403');
  });

  it('rejects a client on another machine [B-172]', () => {
    for (const remoteAddress of ['192.168.1.7', '::ffff:192.168.1.7', 'fe80::1%eth0', '']) {
      expect(verdict(() => open.admit(request({ remoteAddress }), 'observe'))).toBe(
        'proxied-without-token 403',
      );
    }
  });
});

describe('discovery', () => {
  it('is public by default, under the Host and Origin rules', () => {
    const guarded = access({ tokens: TOKENS });
    expect(verdict(() => guarded.checkDiscovery(request()))).toBe('passes');
    expect(verdict(() => guarded.checkDiscovery(request({ host: 'evil.example' })))).toBe(
      'host-not-allowed 421',
    );
  });

  it('can require a token', () => {
    const guarded = access({ tokens: TOKENS, publicDiscovery: false });
    expect(verdict(() => guarded.checkDiscovery(request()))).toBe('missing-token 401');
    expect(verdict(() => guarded.checkDiscovery(request(bearer(EMIT))))).toBe('passes');
    expect(verdict(() => guarded.checkDiscovery(request({ queryToken: EMIT })))).toBe(
      'query-token-not-allowed 401',
    );
  });
});
