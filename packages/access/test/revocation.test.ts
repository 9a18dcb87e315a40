import { honoRequestInfo } from '@aepkit/binding';
import { expect, it } from 'vitest';

import type { Principal } from '../src/index.js';
import { isLocal } from '../src/request-rules.js';
import { access, ALL, bearer, request, verdict } from './request.js';

const entry = { name: 'ci', token: ALL, scopes: ['emit', 'observe'] } as const;

it.each([
  ['is removed', [], true],
  ['is replaced under the same name', [{ ...entry, token: `${ALL}-new` }], true],
  ['loses a scope', [{ ...entry, scopes: ['emit'] }], true],
  ['is restricted to an agent', [{ ...entry, only: { agent: ['codex'] } }], true],
  ['has expired', [{ ...entry, expiresAt: 1 }], true],
  ['is loaded again', [entry], false],
  ['gets another scope', [{ ...entry, scopes: ['emit', 'observe', 'control'] }], false],
] as const)('isRevoked follows a token that %s', (_change, tokens, isRevoked) => {
  const rules = access({ tokens: [entry] });
  const caller = rules.authenticate(request(bearer(ALL)));
  rules.setTokens(tokens);
  expect(rules.isRevoked(caller)).toBe(isRevoked);
});

it.each([
  [['cust-8'], true],
  [['cust-7/a'], true],
  [['cust-7/'], false],
  [['cust-8', 'cust-7'], false],
])('isRevoked follows a token whose prefix cust-7 becomes %j', (sessionPrefixes, isRevoked) => {
  const rules = access({ tokens: [{ ...entry, only: { sessionPrefixes: ['cust-7'] } }] });
  const caller = rules.authenticate(request(bearer(ALL)));
  rules.setTokens([{ ...entry, only: { sessionPrefixes } }]);
  expect(rules.isRevoked(caller)).toBe(isRevoked);
});

it('an invalid list of tokens grants nothing, but still revokes what it removes or changes', () => {
  const named = (name: string) => ({ ...entry, name, token: `${ALL}-${name}` });
  const rules = access({ tokens: ['kept', 'removed', 'widened'].map(named) });
  const widened = { ...named('widened'), scopes: ['emit', 'observe', 'control'] } as const;
  const invalid = { ...named('invalid'), scopes: [] };
  expect(() => rules.setTokens([named('kept'), widened, named('new'), invalid])).toThrow('scopes');
  expect([...rules.people().keys()]).toEqual(['kept']);
});

it('tokens that share a name are one sender, and are revoked separately', () => {
  const old = { ...entry, person: 'kim', ownSessions: true };
  const next = { ...old, token: `${ALL}-new` };
  const rules = access({ tokens: [old, next] });
  const callers = [old, next].map(({ token }) => rules.authenticate(request(bearer(token))));
  const sender = { name: 'ci', only: { sender: ['ci'] } };
  expect(callers).toMatchObject([sender, sender]);
  rules.setTokens([next]);
  expect(callers.map((caller) => rules.isRevoked(caller))).toEqual([true, false]);
});

it('findCaller finds a token after a restart, but not its successor or a removed browser', () => {
  const caller = access({ tokens: [entry] }).authenticate(request(bearer(ALL)));
  const rules = access({ tokens: [entry] });
  expect(rules.findCaller(caller)).toEqual(caller);
  expect(rules.findCaller({ ...caller, name: 'browser:removed' })).toBeUndefined();
  rules.setTokens([{ ...entry, token: `${ALL}-new` }]);
  expect(rules.findCaller(caller)).toBeUndefined();
});

it('a caller without a token is revoked by the first token', () => {
  const rules = access();
  const caller = rules.authenticate(request());
  expect(rules.isRevoked(caller)).toBe(false);
  rules.setTokens([entry]);
  expect(rules.isRevoked(caller)).toBe(true);
});

it('a caller with an added token is revoked when that token is gone', () => {
  const rules = access({ tokens: [entry] });
  const browser: Principal = { name: 'browser', scopes: new Set(['observe']), authenticated: true };
  const tokens = new Map([['browser-token-0123456789', browser]]);
  rules.addTokens((token) => tokens.get(token));
  const caller = rules.authenticate(request(bearer('browser-token-0123456789')));
  expect(rules.isRevoked(caller)).toBe(false);
  tokens.clear();
  expect(rules.isRevoked(caller)).toBe(true);
});

it('a caller without a known address is not local', () => {
  const unknown = { ...request(bearer(ALL)), remoteAddress: undefined };
  expect(verdict(() => access().admit(unknown, 'emit'))).toBe('proxied-without-token 403');
  const owner = access({ tokens: [{ ...entry, token: `${ALL}-other` }], ownerToken: ALL });
  expect(verdict(() => owner.admit(unknown, 'owner'))).toBe('insufficient-scope 403');
});

it.each([
  ['Deno', (hostname: string) => ({ remoteAddr: { hostname } })],
  ['Bun', (address: string) => ({ requestIP: () => ({ address }) })],
])('honoRequestInfo finds the address of a client in %s', (_runtime, createEnv) => {
  const req = { raw: new Request('http://localhost/') };
  expect(isLocal(honoRequestInfo({ req, env: createEnv('127.0.0.1') }))).toBe(true);
  expect(isLocal(honoRequestInfo({ req, env: createEnv('192.0.2.1') }))).toBe(false);
});
