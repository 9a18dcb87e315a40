import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';

import { integer } from '@aepkit/config';
import { memoryLog } from '@aepkit/hub';
import {
  definePlugin,
  defineService,
  json,
  type Lifecycle,
  optional,
  type Plugin,
  RouteError,
} from '@aepkit/plugin';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { rawClient, reservePort, tempDir, upgradeRequest, watchLogger } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import {
  checkConfiguration,
  type EndpointOptions,
  httpPlugin,
  startEndpoint,
} from '../src/index.js';

const COUNT = defineService<number>('count');
const fail = (): never => {
  throw new Error('no luck\nsecond line');
};

/** Creates a store and plugins that record their calls. */
function createJournal() {
  const calls: string[] = [];
  const record = (call: string) => () => void calls.push(call);
  const plugin = (name: string, steps: Lifecycle = {}): Plugin => ({
    name,
    setup: () => ({
      start: record(`${name} start`),
      ready: record(`${name} ready`),
      stop: record(`${name} stop`),
      close: record(`${name} close`),
      ...steps,
    }),
  });
  const options = (plugins: readonly Plugin[], values = {}): EndpointOptions => ({
    role: 'relay',
    store: {
      open() {
        calls.push('store open');
        const close = async () => void calls.push('store close');
        return { id: 'e', events: memoryLog(new ReplayBuffer({})), close };
      },
    },
    plugins,
    sources: { options: { port: 0, 'local-read': 'metadata', 'shutdown-ms': 0, ...values } },
  });
  return { calls, plugin, options };
}

async function start(plugins: readonly Plugin[], more: Partial<EndpointOptions> = {}) {
  const { logger, until } = watchLogger();
  const endpoint = await startEndpoint({ ...createJournal().options(plugins), logger, ...more });
  onTestFinished(() => endpoint.close());
  return { ...endpoint, until, get: (path: string) => fetch(endpoint.url + path) };
}

describe('the lifecycle', () => {
  it('plugins start in order, and end in reverse before the store', async () => {
    const { calls, plugin, options } = createJournal();
    const endpoint = await startEndpoint(options([plugin('a'), plugin('b')]));
    expect(calls.splice(0)).toEqual(['store open', 'a start', 'b start', 'a ready', 'b ready']);
    await endpoint.close();
    expect(calls).toEqual(['b stop', 'a stop', 'b close', 'a close', 'store close']);
  });

  it('a plugin that cannot start ends all plugins, frees the port and leaves no owner token', async () => {
    await using dir = await tempDir();
    const { calls, plugin, options } = createJournal();
    const failing = vi.fn<(url: string) => void>(fail);
    const plugins = [plugin('a'), plugin('b', { start: failing }), plugin('c')];
    const given = options(plugins, { port: await reservePort() });
    const store = { ...given.store, tokenFiles: () => ({ ownerToken: dir.file('owner') }) };

    await expect(startEndpoint({ ...given, store })).rejects.toMatchObject({
      code: 'plugin-failed',
      message: 'the plugin b cannot start: no luck',
    });
    expect(calls.join(', ')).toBe(
      'store open, a start, c stop, b stop, a stop, c close, b close, a close, store close',
    );
    await expect(fetch(failing.mock.calls[0]![0])).rejects.toThrow();
    expect(existsSync(dir.file('owner'))).toBe(false);
  });

  it('a port that is in use starts no plugin, and closes all', async () => {
    const { port } = await start([]);
    const { calls, plugin, options } = createJournal();
    await expect(startEndpoint(options([plugin('a')], { port }))).rejects.toMatchObject({
      code: 'address-unusable',
    });
    expect(calls).toEqual(['store open', 'a stop', 'a close', 'store close']);
  });

  it('a plugin that never finishes its start stops the start', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const { plugin, options } = createJournal();
    const hang = () => {
      setImmediate(() => vi.runOnlyPendingTimers());
      return new Promise<void>(() => {});
    };
    await expect(startEndpoint(options([plugin('a', { start: hang })]))).rejects.toMatchObject({
      code: 'plugin-failed',
    });
  });

  it('a plugin that cannot describe itself is left out of the start message', async () => {
    const { plugin } = createJournal();
    const endpoint = await start([
      plugin('a', { describe: fail }),
      plugin('b', { describe: () => 'fine' }),
    ]);
    expect(endpoint.describe()).toEqual(['fine']);
  });

  it('a plugin that throws at the end does not keep the others open', async () => {
    const { calls, plugin, options } = createJournal();
    const endpoint = await startEndpoint(
      options([plugin('a'), plugin('b', { stop: fail, close: fail })]),
    );
    await endpoint.close();
    expect(calls.slice(-3)).toEqual(['a stop', 'a close', 'store close']);
  });

  it.each<[string, Partial<Plugin>]>([
    ['throws', { setup: fail }],
    ['returns something else', { setup: () => ({ start: 1 }) as never }],
    ['forgets a service', { provides: [COUNT] }],
    [
      'provides an undeclared service',
      {
        setup: (host) => {
          host.provide(COUNT, 1);
        },
      },
    ],
    [
      'takes a route of the endpoint',
      {
        setup: (host) => {
          host.route('/livez', ['GET'], 'open', fail);
        },
      },
    ],
    [
      'advertises a relative reference',
      {
        setup: (host) => {
          host.advertise('x', 'x');
        },
      },
    ],
  ])('a setup that %s stops the start', async (_fault, parts) => {
    const { calls, plugin, options } = createJournal();
    await expect(
      startEndpoint(options([plugin('a'), { ...plugin('b'), ...parts }])),
    ).rejects.toMatchObject({
      code: 'plugin-failed',
      message: expect.stringMatching(/^the plugin b cannot be set up: .*$/),
    });
    expect(calls.slice(-2)).toEqual(['a close', 'store close']);
  });
});

describe('checks before the start', () => {
  const setup = () => undefined;
  const port = integer({ default: 1, help: 'A port.' });

  it.each<[string, unknown[], RegExp]>([
    ['is a function', [setup], /plugins\[0\]: it must be an object/],
    ['has no name', [{ setup }], /name must be/],
    ['has no setup', [{ name: 'a' }], /setup must be a function/],
    [
      'has plain values as settings',
      [{ name: 'a', setup, settings: { size: 1 } }],
      /settings must be/,
    ],
    [
      'has a setting for a flag of the program',
      [{ name: 'a', setup, settings: { version: port } }],
      /setting version, but/,
    ],
    ['needs a list', [{ name: 'a', setup, needs: [COUNT] }], /needs must be/],
    ['has the name of another', [{ name: 'http', setup }], /two plugins have the name http/],
    [
      'has a setting of the endpoint',
      [{ name: 'a', setup, settings: { port } }],
      /setting port, but/,
    ],
    [
      'needs a missing service',
      [{ name: 'a', setup, needs: { count: COUNT } }],
      /a needs the service count/,
    ],
    [
      'comes before its provider',
      [
        { name: 'a', setup, needs: { count: COUNT } },
        { name: 'b', setup, provides: [COUNT] },
      ],
      /a needs the service count/,
    ],
    [
      'rejects its settings',
      [{ name: 'a', setup, check: fail }],
      /^the plugin a rejects its settings: no luck$/,
    ],
  ])(
    'check and start reject a plugin that %s, and open no store',
    async (_fault, plugins, message) => {
      const { calls, options } = createJournal();
      await expect(checkConfiguration(options([httpPlugin], { plugins }))).rejects.toThrow(message);
      await expect(startEndpoint(options([httpPlugin], { plugins }))).rejects.toThrow(message);
      expect(calls).toEqual([]);
    },
  );

  it.each([
    [{ host: '0.0.0.0' }, 'token-required'],
    [{ 'tls-cert': 'missing.pem' }, 'tls-unusable'],
    [{ 'token-file': 'missing' }, 'token-file-unusable'],
  ])('check and start reject %j, and open no store', async (values, code) => {
    const { calls, options } = createJournal();
    await expect(checkConfiguration(options([], values))).rejects.toMatchObject({ code });
    await expect(startEndpoint(options([], values))).rejects.toMatchObject({ code });
    expect(calls).toEqual([]);
  });

  it('the check rejects a plugin whose check never finishes', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const check = () => {
      setImmediate(() => vi.runOnlyPendingTimers());
      return new Promise<void>(() => {});
    };
    await expect(
      checkConfiguration(createJournal().options([{ name: 'a', setup, check }])),
    ).rejects.toMatchObject({ code: 'config-unreadable' });
  });

  it('the check rejects an address of another machine', async () => {
    const values = { host: '192.0.2.1', token: 'secret-0123456789', 'tls-proxy': true };
    await expect(checkConfiguration(createJournal().options([], values))).rejects.toMatchObject({
      code: 'address-unusable',
    });
  });
});

describe('the host', () => {
  it('a plugin gets the services of earlier plugins, and undefined for a missing optional one', async () => {
    const setup = vi.fn();
    const endpoint = await start([
      {
        name: 'a',
        provides: [COUNT],
        setup: (host) => {
          host.provide(COUNT, 7);
        },
      },
      { name: 'b', needs: { count: COUNT, other: optional(defineService('other')) }, setup },
    ]);
    expect(setup.mock.calls[0]![2]).toEqual({ count: 7, other: undefined });
    expect(endpoint.service(COUNT)).toBe(7);
  });

  it('an error in a route, an upgrade or a metric harms nothing else', async () => {
    const broken = definePlugin({
      name: 'broken',
      setup(host) {
        host.route('/broken', ['GET'], 'open', fail);
        host.route('/fine', ['GET'], 'open', () => json({}));
        host.upgrade('/socket', 'websocket', async () => fail());
        host.metric({ name: 'broken', help: 'Fails.', read: fail });
        host.metric({ name: 'negative_total', help: 'Is invalid.', read: () => -1 });
        host.metric({ name: 'fine_total', help: 'Works.', read: () => 3 });
      },
    });
    const { get, port, until } = await start([broken]);
    const response = await get('/broken');
    expect([response.status, await response.text()]).toEqual([
      500,
      expect.not.stringContaining('luck'),
    ]);
    const client = await rawClient(port);
    client.write(upgradeRequest());
    expect(await client.closed()).toMatch(/^HTTP\/1.1 500 /);
    await until(/a request failed/, 2);
    expect((await get('/fine')).status).toBe(200);
    expect(await (await get('/metrics')).text()).toContain('\nfine_total 3');
  });

  it('a route that returns no Response gives 500', async () => {
    const { get } = await start([
      {
        name: 'a',
        setup: (host) => {
          host.route('/a', ['GET'], 'open', () => undefined as never);
        },
      },
    ]);
    expect((await get('/a')).status).toBe(500);
  });

  it('a broken announcement or error mapper does not harm those of other plugins', async () => {
    const broken = definePlugin({
      name: 'broken',
      setup(host) {
        host.announce('broken', fail);
        host.mapErrors(fail);
      },
    });
    const fine = definePlugin({
      name: 'fine',
      setup(host) {
        host.announce('fine', () => true);
        host.mapErrors(() => new RouteError(409, 'known', 'a known error'));
        host.route('/known', ['GET'], 'open', fail);
      },
    });
    const { get } = await start([httpPlugin, broken, fine]);
    expect((await get('/known')).status).toBe(409);
    expect(await (await get('/.well-known/aep')).json()).toMatchObject({
      capabilities: { experimental: { fine: true } },
    });
  });

  it('a plugin gets a changed live setting, unless its check rejects it', async () => {
    await using dir = await tempDir();
    const config = dir.file('config.toml');
    await writeFile(config, 'port = 0');
    const reload = vi.fn();
    const sizes = definePlugin({
      name: 'sizes',
      settings: {
        live: integer({ default: 1, live: true, help: 'Changes.' }),
        fixed: integer({ default: 1, help: 'Stays.' }),
      },
      check: ({ live }) => (live === 13 ? fail() : undefined),
      setup: () => ({ reload }),
    });
    const endpoint = await start([sizes], { sources: { config } });

    await writeFile(config, 'live = 13');
    await expect(endpoint.reload()).rejects.toThrow('no luck');
    await writeFile(config, 'live = 2\nfixed = 2');
    await endpoint.reload();
    await endpoint.reload();
    expect(reload.mock.calls).toEqual([[expect.objectContaining({ live: 2, fixed: 1 })]]);
  });
});
