import { existsSync } from 'node:fs';

import { string } from '@aepkit/config';
import { definePlugin, defineService, json } from '@aepkit/plugin';
import { buildEvent, tempDir } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it, vi } from 'vitest';

import { type Caller, fakeService, startPlugins, type TestOptions } from '../src/testing.js';

const LIFE = defineService<{ name(): string; stopped(): void }>('life');

const hello = definePlugin({
  name: 'hello',
  settings: { greeting: string({ default: 'hello', live: true, help: 'Greeting.' }) },
  needs: { life: LIFE },
  check({ greeting }) {
    if (greeting === 'rude') throw new Error('be polite');
  },
  setup(host, { greeting }, { life }) {
    host.route('/hello', ['GET'], 'observe', () => json({ text: `${greeting} ${life.name()}` }));
    host.route('/echo', ['POST'], 'control', async (c) => json(await c.req.json()));
    return {
      reload: (values) => void (greeting = values.greeting),
      stop: () => life.stopped(),
    };
  },
});

const start = (options?: TestOptions, stopped = vi.fn()) =>
  startPlugins([fakeService(LIFE, { name: () => 'Ada', stopped }), hello], options);

describe('startPlugins', () => {
  it('gives a plugin its settings and services, and changes live settings', async () => {
    await using endpoint = await start({ settings: { greeting: 'hi' } });
    expect((await endpoint.call('GET /hello')).body).toEqual({ text: 'hi Ada' });

    await endpoint.configure({ greeting: 'hey' });
    await expect(endpoint.configure({ greeting: 'rude' })).rejects.toThrow('be polite');
    await endpoint.reload();
    expect((await endpoint.call('GET /hello')).body).toEqual({ text: 'hey Ada' });
  });

  it.for<[Caller, number]>([
    ['owner', 200],
    [{ scopes: ['control'] }, 200],
    [{ scopes: ['observe'] }, 403],
    [{ scopes: ['control'], ownSessions: true }, 403],
    ['owner-file', 403],
    ['anonymous', 403],
  ])('checks the rights of %j, even under a fake clock', async ([as, status]) => {
    fakeClock();
    await using endpoint = await start();
    expect((await endpoint.call('POST /echo', { as, body: { a: 1 } })).status).toBe(status);
  });

  it('stores Events, and waits for them', async () => {
    await using endpoint = await start();
    const events = [buildEvent(), buildEvent({ type: 'run.started', run: 'r1', data: {} })];
    const started = endpoint.waitForEvent('run.started');
    await endpoint.emit(events);
    expect(await started).toEqual(events[1]);
    expect(endpoint.events).toEqual(events);
  });

  it('stops the plugins, and deletes only a data folder that it created', async () => {
    await using dir = await tempDir();
    const stopped = vi.fn();
    const temporary = await start({}, stopped);
    const kept = await start({ settings: { data: dir.path } }, stopped);
    await Promise.all([temporary.close(), kept.close()]);
    expect(stopped).toHaveBeenCalledTimes(2);
    expect([existsSync(temporary.data), existsSync(kept.data)]).toEqual([false, true]);
  });
});
