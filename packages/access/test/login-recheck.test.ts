// A connection doesn't outlive its login.
import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';

import { requestInfo } from '@aepkit/binding';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, vi } from 'vitest';

import { type Login, LoginAccess, type User } from '../src/index.js';

const KIM: User = {
  name: 'kim',
  scopes: ['observe', 'control'],
  sessions: ['kim', 'team'],
  ceiling: 'redacted',
};

/** Admits some connections, and polls them as a server does. */
async function connect(first: User = KIM, count = 1) {
  fakeClock();
  const login = vi.fn<Login>(() => first);
  const onError = vi.fn();
  const access = new LoginAccess({ host: '127.0.0.1', login, onError });
  const request = new Request('http://app.example/stream?chat=7', { headers: { cookie: 'k' } });
  const admit = () => access.authenticate(requestInfo(request));
  const callers = await Promise.all(Array.from({ length: count }, admit));

  /** Returns how many have ended after that time. */
  async function wait(seconds: number): Promise<number> {
    let ended = 0;
    for (let passed = 0; passed < seconds; passed += 5) {
      await vi.advanceTimersByTimeAsync(5000);
      ended = callers.filter((caller) => access.isRevoked(caller)).length;
    }
    return ended;
  }
  return { access, login, onError, wait };
}

it.each<[string, User | undefined]>([
  ['is gone', undefined],
  ['is someone else', { ...KIM, name: 'ada' }],
  ['has lost a scope', { ...KIM, scopes: ['observe'] }],
  ['has lost a prefix', { ...KIM, sessions: ['kim'] }],
  ['has a lower ceiling', { ...KIM, ceiling: 'metadata' }],
  ['has expired', { ...KIM, expires: new Date(0) }],
])('a connection ends within a minute if its user %s', async (_, user) => {
  const { login, wait } = await connect();
  expect(await wait(130)).toBe(0);
  login.mockReturnValue(user);
  expect(await wait(65)).toBe(1);
});

it.each<[string, User]>([
  ['the same rights', { ...KIM, sessions: ['team', 'kim'] }],
  ['more rights', { ...KIM, sessions: 'all', ceiling: undefined }],
])('a connection lasts while its user has %s', async (_, user) => {
  const { login, wait } = await connect();
  login.mockReturnValue(user);
  expect(await wait(900)).toBe(0);
  expect(login.mock.calls.length).toBeLessThan(20);
  const [request] = login.mock.lastCall!;
  expect(request.url).toBe('http://app.example/stream?chat=7');
  expect(request.headers.get('cookie')).toBe('k');
});

it('a login with expires is asked only once, so it can be a one-time ticket', async () => {
  const { login, wait } = await connect({ ...KIM, expires: new Date('2100-01-01') });
  expect(await wait(900)).toBe(0);
  expect(login).toHaveBeenCalledOnce();
});

it.each<[string, Login]>([
  ['throws', () => Promise.reject(new Error('the database is down'))],
  ['hangs', () => new Promise(() => undefined)],
])('a login that %s for three minutes disconnects nobody', async (_, failing) => {
  const { login, onError, wait } = await connect(KIM, 10);
  login.mockImplementation(failing);
  expect(await wait(180)).toBe(0);
  expect(onError).toHaveBeenCalled();
  login.mockReturnValue(KIM);
  expect(await wait(900)).toBe(0);
});

it('a login that keeps failing ends its connections one by one', async () => {
  const { login, wait } = await connect(KIM, 50);
  login.mockRejectedValue(new Error('no such user'));
  expect(await wait(450)).toSatisfy((ended: number) => ended > 0 && ended < 50);
  expect(await wait(165)).toBe(50);
});

it("a session that middleware has cached on Node's request doesn't count again", async () => {
  const { access, login } = await connect();
  const store = new Map([['k', KIM]]);
  login.mockImplementation((_, incoming) => {
    const request = incoming as IncomingMessage & { user?: User | undefined };
    return (request.user ??= store.get(request.headers.cookie!));
  });
  const incoming = new IncomingMessage(new Socket());
  const headers = { host: '127.0.0.1', cookie: 'k' };
  Object.assign(incoming, {
    method: 'GET',
    url: '/',
    headers,
    rawHeaders: Object.entries(headers).flat(),
  });
  const caller = await access.authenticate(requestInfo(incoming));
  async function recheck(): Promise<boolean> {
    vi.advanceTimersByTime(60_000);
    access.isRevoked(caller);
    await vi.advanceTimersByTimeAsync(0);
    return access.isRevoked(caller);
  }

  expect(await recheck()).toBe(false);
  store.clear();
  expect(await recheck()).toBe(true);
});
