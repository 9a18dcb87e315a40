import { startNats } from '@aepkit/testkit/nats';
import { needsNats } from '@aepkit/testkit/stores';
import { nkeys } from '@nats-io/transport-node';
import { expect, it } from 'vitest';

import { openNatsLog } from '../../src/index.js';
import { padded, readIds, wire } from './support.js';

needsNats();

it('sends a password without a user as a token', async () => {
  await using nats = await startNats({ config: 'authorization { token: "secret" }' });
  await expect(openNatsLog({ url: nats.url })).rejects.toThrow('Authorization Violation');
  await using log = await openNatsLog({ url: nats.url, password: 'secret' });
  expect(await log.append([wire('s', 0)])).toEqual(['admitted']);
});

it('refuses a server without TLS if the URL asks for it', async () => {
  await using nats = await startNats();
  await expect(openNatsLog({ url: nats.url.replace('nats:', 'tls:') })).rejects.toThrow(/tls/i);
});

it('says so if the server has no JetStream', async () => {
  await using nats = await startNats({ config: 'jetstream: disabled' });
  await expect(openNatsLog({ url: nats.url })).rejects.toThrow('Start it with --jetstream');
});

it('signs in with a .creds file', async () => {
  const [operator, system, account, user] = [
    nkeys.createOperator(),
    nkeys.createAccount(),
    nkeys.createAccount(),
    nkeys.createUser(),
  ];
  const encode = (value: unknown) => Buffer.from(JSON.stringify(value)).toString('base64url');
  const issue = (issuer: typeof user, subject: typeof user, claims: object): string => {
    const [iss, sub] = [issuer.getPublicKey(), subject.getPublicKey()];
    const text = `${encode({ typ: 'JWT', alg: 'ed25519-nkey' })}.${encode({ iss, sub, nats: { version: 2, ...claims } })}`;
    return `${text}.${Buffer.from(issuer.sign(Buffer.from(text))).toString('base64url')}`;
  };
  const unlimited = { subs: -1, data: -1, payload: -1 };
  const limits = { ...unlimited, conn: -1, disk_storage: -1, streams: -1, consumer: -1 };
  await using nats = await startNats({
    config: `operator: ${issue(operator, operator, { type: 'operator' })}
      system_account: ${system.getPublicKey()}
      resolver: MEMORY
      resolver_preload: {
        ${system.getPublicKey()}: ${issue(operator, system, { type: 'account' })}
        ${account.getPublicKey()}: ${issue(operator, account, { type: 'account', limits })}
      }`,
  });
  const section = (name: string, text: string) =>
    `-----BEGIN ${name}-----\n${text}\n------END ${name}------\n\n`;
  const credentials =
    section('NATS USER JWT', issue(account, user, { type: 'user', ...unlimited })) +
    section('USER NKEY SEED', Buffer.from(user.getSeed()).toString());
  await expect(openNatsLog({ url: nats.url })).rejects.toThrow('Authorization Violation');
  await using log = await openNatsLog({ url: nats.url, credentials });
  expect(await log.append([wire('s', 0)])).toEqual(['admitted']);
});

const startAccount = (limits: string) =>
  startNats({
    config: `accounts { team { users: [{ user: ada, password: x }], jetstream { ${limits} } } }
      no_auth_user: ada`,
  });

it.each([
  ['requires stream sizes', 'max_file: 110000000, max_bytes_required: true'],
  ['has little more room than the Events need', 'max_file: 101000000'],
])('works in an account that %s', async (_, limits) => {
  await using nats = await startAccount(limits);
  const open = () => openNatsLog({ url: nats.url, maxBytes: 100_000_000 });
  await using first = await open();
  expect(await first.append([wire('s', 0)])).toEqual(['admitted']);
  for (const place of ['here', 'there']) await first.setBookmark('link', place);
  await using second = await open();
  expect(await second.bookmark('link')).toBe('there');
});

it("asks for a size if the account requires one, and doesn't choose it", async () => {
  await using nats = await startAccount('max_bytes_required: true');
  await expect(openNatsLog({ url: nats.url })).rejects.toThrow('Set nats-max-mb');
});

it('refuses senders with advice in a full account, serves readers, and recovers with a limit', async () => {
  await using nats = await startAccount('max_file: 1000000');
  const open = (limits = {}) => openNatsLog({ url: nats.url, ...limits });
  // An earlier version left this limit, so the next start has to change the stream.
  await using first = await open({ retentionMs: 7 * 86_400_000 });
  for (const seq of [0, 1]) await first.append([padded('s', seq, 400_000)]);

  await using second = await open();
  await expect(second.append([padded('s', 2, 400_000)])).rejects.toMatchObject({
    code: 'unavailable',
    advice: expect.stringMatching(/run out of storage.*nats-max-mb/) as string,
  });
  expect(await readIds(second)).toEqual(['s-0', 's-1']);

  await using third = await open({ maxBytes: 500_000 });
  expect(await third.append([padded('s', 2, 400_000)])).toEqual(['admitted']);
});
