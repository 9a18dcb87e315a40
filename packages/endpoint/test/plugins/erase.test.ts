import '@aepkit/testkit/home-guard';

import { dataSettings } from '@aepkit/config/internal';
import { type EventLog, LogError, memoryLog } from '@aepkit/hub';
import { SILENT_LOGGER } from '@aepkit/server/internal/wiring';
import { buildWire } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { erasePlugin } from '../../src/plugins/erase.js';
import { type Caller, startPlugins } from '../../src/testing.js';

const ERASED = { events: 3, sessions: 2 };
const TOKEN = 'a-token-that-may-do-everything-else';

async function setup({ canErase = true } = {}) {
  const erase = vi.fn<NonNullable<EventLog['erase']>>().mockResolvedValue(ERASED);
  const events = Object.assign(memoryLog(), canErase && { erase });
  const warn = vi.fn();
  const endpoint = await startPlugins([erasePlugin], {
    store: { settings: dataSettings, open: () => ({ id: 'test', events }) },
    settings: { token: TOKEN },
    logger: { ...SILENT_LOGGER, warn },
  });
  onTestFinished(() => endpoint.close());
  warn.mockClear();
  const call = (body: unknown, as?: Caller, headers?: Record<string, string>) =>
    endpoint.call('POST /erase', { body, as, headers });
  return { call, erase, events, warn };
}

it('the owner erases a prefix, with or without its slash, and only that is logged', async () => {
  const { call, erase, warn } = await setup();
  expect(await call({ prefix: 'cust-7', dryRun: true })).toMatchObject({ body: ERASED });
  expect(warn).not.toHaveBeenCalled();
  expect(await call({ prefix: 'cust-7/' })).toMatchObject({ status: 200, body: ERASED });
  expect(erase.mock.calls).toEqual([
    ['cust-7', { dryRun: true }],
    ['cust-7', { dryRun: false }],
  ]);
  expect(warn).toHaveBeenLastCalledWith({ prefix: 'cust-7', ...ERASED }, expect.any(String));
});

it('erasing again succeeds, but a prefix without any session is refused', async () => {
  const { call, erase, events } = await setup();
  await events.append([buildWire({ session: 'cust-7/a' })]);
  erase.mockResolvedValue({ events: 0, sessions: 0 });
  expect(await call({ prefix: 'cust-7/' })).toMatchObject({ status: 200 });
  for (const prefix of ['cust', 'Cust-7', 'cust-7//', 'cust-7 ']) {
    expect(await call({ prefix })).toMatchObject({
      status: 404,
      body: { error: 'unknown-prefix' },
    });
  }
});

it('no token may erase, nor the one in the file that agents can read', async () => {
  const { call, erase } = await setup();
  const body = { prefix: 'cust-7' };
  const responses = [
    await call(body, { scopes: ['emit', 'observe', 'control'] }),
    await call(body, 'owner-file'),
    await call(body, 'anonymous', { authorization: `Bearer ${TOKEN}` }),
  ];
  expect(responses.map(({ status }) => status)).toEqual([403, 403, 403]);
  expect(erase).not.toHaveBeenCalled();
});

it('an unclear request erases nothing', async () => {
  const { call, erase } = await setup();
  const prefix = 'cust-7';
  const bodies = ['', {}, { prefix: '/' }, { prefix, dryRun: 'true' }, { prefix, dryrun: true }];
  for (const body of bodies) expect(await call(body)).toMatchObject({ status: 400 });
  expect(await call({ prefix: 'x'.repeat(70_000) })).toMatchObject({ status: 413 });
  expect(erase).not.toHaveBeenCalled();
});

it("a log that can't erase refuses, with the reason", async () => {
  const { call } = await setup({ canErase: false });
  expect((await call({ prefix: 'cust-7' })).body).toEqual({
    error: 'not-offered',
    detail: expect.stringContaining('--store-days'),
  });
});

it("a log's failure gives its advice, but not its message", async () => {
  const { call, erase } = await setup();
  erase.mockRejectedValue(
    new LogError('unavailable', '/srv/events', { advice: 'free some space' }),
  );
  expect(await call({ prefix: 'cust-7' })).toMatchObject({
    status: 503,
    body: { detail: 'cannot erase: free some space. Try again' },
  });
});
