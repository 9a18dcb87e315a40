import { connectionInfo, type RequestInfo, requestInfo } from '@aepkit/binding';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { withResolvers } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import { type Login, LoginAccess, type LoginAccessOptions, type User } from '../src/index.js';

const KIM: User = { name: 'kim', scopes: ['observe'], sessions: ['kim'] };

function setUp(result: () => unknown = () => KIM, options: Partial<LoginAccessOptions> = {}) {
  const login = vi.fn(result as Login);
  const onError = vi.fn();
  const access = new LoginAccess({ host: '127.0.0.1', login, onError, ...options });
  return { access, login, onError };
}

const from = (headers: Record<string, string> = {}, url = 'http://app.example/'): RequestInfo =>
  requestInfo(new Request(url, { headers }));

it('a user becomes a principal, with numbers as text', async () => {
  const user = { name: 42, scopes: ['control'], sessions: [42, 'a@b.example/c'], ceiling: 'none' };
  expect(await setUp(() => user).access.admit(from(), 'control')).toMatchObject({
    name: '42',
    scopes: new Set(['control']),
    authenticated: true,
    ceiling: 'none',
    only: { sessionPrefixes: ['42', 'a@b.example/c'] },
  });
});

it.each([undefined, null, false, '', { ...KIM, expires: new Date(0) }])(
  'a login that returns %j refuses the caller for good',
  async (user) => {
    const { access, onError } = setUp(() => user);
    await expect(access.authenticate(from())).rejects.toMatchObject({ status: 401 });
    expect(onError).not.toHaveBeenCalled();
  },
);

it.each([
  ['sessions', { sessions: undefined }],
  ['sessions', { sessions: 'kim' }],
  ['sessions', { sessions: [''] }],
  ['sessions', { sessions: [undefined] }],
  ['sessions', { sessions: ['kim/'] }],
  ['name', { name: undefined }],
  ['name', { name: 'kim/chat' }],
  ['name', { name: 'kim\0' }],
  ['scopes', { scopes: ['owner'] }],
  ['ceiling', { ceiling: 'low' }],
  ['expires', { expires: 1_900_000_000 }],
  ['sender', { sender: 'owner' }],
])('a login with a mistake in %s admits nobody, and reports it: %j', async (member, change) => {
  const { access, onError } = setUp(() => ({ ...KIM, ...change }));
  await expect(access.authenticate(from())).rejects.toMatchObject({ code: 'login-failed' });
  expect(String(onError.mock.calls[0])).toContain(member);
});

it.each(['owner', 'anonymous', 'unknown', 'local:server', 'local:agents', 'anonymous@laptop'])(
  'no user can be called %s',
  async (name) => {
    const { access } = setUp(() => ({ ...KIM, name }));
    await expect(access.authenticate(from())).rejects.toMatchObject({ code: 'reserved-name' });
  },
);

it('a user needs the scope of the route', async () => {
  await expect(setUp().access.admit(from(), 'emit')).rejects.toMatchObject({ status: 403 });
});

it('a login has 10 seconds, and its failures are reported once a second', async () => {
  const clock = fakeClock();
  const { access, onError } = setUp(() => new Promise(() => undefined));
  const outcomes = Promise.allSettled([access.authenticate(from()), access.authenticate(from())]);
  await clock.advance(10_000);
  expect(await outcomes).toMatchObject([{ reason: { status: 503 } }, { reason: { status: 503 } }]);
  expect(onError).toHaveBeenCalledOnce();
});

it('a login sees a token in the URL only where the route allows one', async () => {
  const { access, login } = setUp();
  const request = from({ 'x-forwarded-proto': 'https' }, 'http://app.example/s?a=1&access_token=t');
  await access.authenticate(request, { queryToken: true });
  await access.authenticate(request);
  expect(login.mock.calls.map(([{ url }]) => url)).toEqual([
    'https://app.example/s?a=1&access_token=t',
    'https://app.example/s?a=1',
  ]);
});

it('a misspelled option gets the list of those that work with a login', () => {
  expect(() => setUp(undefined, { onErorr() {} } as object)).toThrow(
    'unknown option "onErorr": LoginAccess takes login, onError, host, tls,',
  );
  expect(() => setUp(undefined, { queryTokens: true } as object)).toThrow("can't be combined");
});

it('a login gets the token of a transport without headers, and never admits a peer', async () => {
  const { access, login } = setUp();
  await access.authenticate(connectionInfo({ token: 't', remoteAddress: '::1', encrypted: false }));
  expect(login.mock.calls[0]?.[0].headers.get('authorization')).toBe('Bearer t');
  expect(() => access.admitPeer()).toThrow('neither');
});

it.each<Record<string, string>>([
  {},
  { origin: 'http://app.example' },
  { origin: 'https://app.example' },
  { origin: 'https://shop.example', 'x-forwarded-host': 'shop.example, inner.example' },
  { origin: 'http://localhost:5173', 'sec-fetch-site': 'cross-site' },
])('a login is asked about a request with %j', async (headers) => {
  const { access } = setUp(undefined, { allowedOrigins: ['http://localhost:5173'] });
  expect(await access.authenticate(from(headers))).toMatchObject({ name: 'kim' });
});

it.each<Record<string, string>>([
  { origin: 'https://evil.example' },
  { origin: 'https://app.example:8443' },
  { origin: 'https://blog.app.example' },
  { origin: 'null' },
  { origin: 'http://app.example', 'x-forwarded-proto': 'https' },
  { 'sec-fetch-site': 'same-site' },
])('a login is never asked about a request with %j', async (headers) => {
  const { access, login } = setUp();
  await expect(access.authenticate(from(headers))).rejects.toMatchObject({ status: 403 });
  expect(login).not.toHaveBeenCalled();
});

it('publicUrls keeps a rebound host name from a login that needs no cookie', async () => {
  const { access } = setUp(undefined, { publicUrls: ['https://app.example'] });
  await access.authenticate(from({ origin: 'https://app.example' }));
  const rebound = from({ origin: 'http://evil.example' }, 'http://evil.example/');
  await expect(access.authenticate(rebound)).rejects.toMatchObject({ status: 421 });
});

it("logout revokes a user's earlier logins, even one in flight, and nobody else's", async () => {
  const { access, login } = setUp();
  const earlier = await access.authenticate(from());
  login.mockReturnValueOnce({ ...KIM, name: 'ada' });
  const other = await access.authenticate(from());
  const slow = withResolvers<User>();
  login.mockReturnValueOnce(slow.promise);
  const inFlight = access.authenticate(from());

  access.logout('kim');
  slow.resolve(KIM);
  await expect(inFlight).rejects.toMatchObject({ status: 503 });
  const later = await access.authenticate(from());
  expect([earlier, other, later].map((each) => access.isRevoked(each))).toEqual([
    true,
    false,
    false,
  ]);
  expect(() => access.logout(undefined as never)).toThrow(TypeError);
});

it("a flood of logouts doesn't undo an earlier one", async () => {
  const { access } = setUp();
  const principal = await access.authenticate(from());
  access.logout('kim');
  for (let id = 0; id < 10_000; id++) access.logout(id);
  expect(access.isRevoked(principal)).toBe(true);
});
