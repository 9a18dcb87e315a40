import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

import type { CompatData, Identifier } from '@mdn/browser-compat-data';
import { ref } from '@vue/reactivity';
import { build, transform } from 'esbuild';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { connect as connectHttp } from '../src/http/index.js';
import { connect } from '../src/index.js';
import { ScriptedSocket } from './socket/scripted-socket.js';

/** Keep docs/reference/compatibility.md in step. */
const OLDEST = { safari: 16.4, safari_ios: 16.4, chrome: 111, firefox: 119 } as const;
/** Where it's missing, a method just gets the name `undefined`. */
const HARMLESS = ['Symbol.asyncDispose'];

const { api, javascript } = createRequire(import.meta.url)(
  '@mdn/browser-compat-data',
) as CompatData;

function isSupported({ __compat }: Identifier): boolean {
  return Object.entries(OLDEST).every(([browser, oldest]) =>
    [__compat?.support[browser as keyof typeof OLDEST] ?? []]
      .flat()
      .some(({ version_added: since }) => Number(String(since).replace('≤', '')) <= oldest),
  );
}

/** Whether each `Global`, `Global.member` and `.method` that MDN knows is old enough. */
const FEATURES = new Map<string, boolean>();
for (const [owner, global] of Object.entries({ ...api, ...javascript.builtins } as Identifier)) {
  FEATURES.set(owner, isSupported(global as Identifier));
  if (FEATURES.get(owner) === false) continue;
  for (const [key, member] of Object.entries(global as Identifier)) {
    const isOldEnough = isSupported(member as Identifier);
    FEATURES.set(`${owner}.${key.replace(/_static$/, '')}`, isOldEnough);
    // Without types, a method counts as old enough if any interface has had one of that name.
    FEATURES.set(`.${key}`, isOldEnough || FEATURES.get(`.${key}`) === true);
  }
}

function findTooNew(code: string): string[] {
  const find = (pattern: RegExp) => code.match(pattern) ?? [];
  const declared = new Set(find(/(?<=^ +(?:async )?)\w+(?=[(:])|(?<=^var )\w+/gm));
  const used = [/(?<![.\w#])[A-Z]\w+(?=[.(])/g, /\b[A-Z]\w+\.\w+/g, /\.\w+(?=\()/g].flatMap(find);
  return [...new Set(used)].filter(
    (name) => FEATURES.get(name) === false && !declared.has(name.replace(/^\./, '')),
  );
}

describe('the oldest browsers', () => {
  it.each([
    ['index.ts', []],
    ['http/index.ts', ['AbortSignal.any']], // with a fallback
    ['control/index.ts', []],
  ])('have all the built-ins and syntax that %s needs', async (entry, guarded) => {
    const entryPoints = [fileURLToPath(new URL(`../src/${entry}`, import.meta.url))];
    const options = { entryPoints, bundle: true, format: 'esm', write: false } as const;
    const code = (await build(options)).outputFiles[0]!.text;
    expect(findTooNew(code).filter((name) => !HARMLESS.includes(name))).toEqual(guarded);

    const targets = [
      'esnext',
      [`ios${OLDEST.safari}`, `chrome${OLDEST.chrome}`, `firefox${OLDEST.firefox}`],
    ];
    const [written, lowered] = await Promise.all(
      targets.map((target) => transform(code, { target })),
    );
    expect(lowered!.code).toBe(written!.code);
  });

  it('lack what the check is meant to find', () => {
    const code = 'URL.canParse(text); new URLPattern(text); a.union(b); list.toSorted();';
    expect(findTooNew(code)).toEqual(['URLPattern', 'URL.canParse', '.union']);
  });

  it.each(['signal', 'client'])(
    "end an HTTP subscription with its %s, although they can't combine signals",
    async (ender) => {
      const { any } = AbortSignal;
      Object.assign(AbortSignal, { any: undefined });
      onTestFinished(() => void Object.assign(AbortSignal, { any }));
      const controller = new AbortController();
      const client = connectHttp('http://endpoint.test', { fetch: () => new Promise(vi.fn()) });
      const subscription = client.subscribe({ signal: controller.signal });
      if (ender === 'signal') controller.abort();
      else await client.close();
      expect(await subscription.opened).toBe(false);
    },
  );
});

it.each([
  ['WebSocket', () => connect('ws://endpoint.test', { webSocket: ScriptedSocket as never })],
  ['HTTP', () => connectHttp('http://endpoint.test', { fetch: () => new Promise(vi.fn()) })],
])("the %s client and its subscriptions work in Vue's state", async (_, create) => {
  const client = ref(create());
  const subscription = ref(client.value.subscribe());
  const events = Array.fromAsync(subscription.value);
  await client.value.close();
  expect(await events).toEqual([]);
});
