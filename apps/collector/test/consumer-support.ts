import { writeFile } from 'node:fs/promises';

import type { SubscribeOptions } from '@aepkit/client';
import { connect } from '@aepkit/client/http';
import { buildWire, type EventOverrides, tempDir } from '@aepkit/testkit';
import { expect, onTestFinished, vi } from 'vitest';

import type { CollectorSettings } from '../src/index.js';
import { post, start } from './support.js';

export const toToken = (name: string) => name.padEnd(32, '-0123456789abcdef');
const as = (name: string) => ({ authorization: `Bearer ${toToken(name)}` });
const TOKENS = `fleet emit ${toToken('fleet')}
worker observe ${toToken('worker')}
other observe ${toToken('other')}
narrow observe ${toToken('narrow')} session=s1
c7 observe ${toToken('c7')} prefix=c7
c8 observe ${toToken('c8')} prefix=c8
`;

export async function setup(settings: CollectorSettings = {}) {
  const data = await tempDir();
  onTestFinished(data.remove);
  await writeFile(data.file('tokens'), TOKENS, { mode: 0o600 });
  const open = () => start({ data: data.path, synchronous: 'normal', ...settings });
  let collector = await open();
  let seq = 0;

  async function call(
    method: string,
    name: string,
    body?: unknown,
    token = 'worker',
  ): Promise<Record<string, unknown>> {
    const response = await fetch(`${collector.url}/consumers?${new URLSearchParams({ name })}`, {
      method,
      headers: as(token),
      body: body === undefined ? null : JSON.stringify(body),
    });
    return {
      status: response.status,
      ...((await response.json()) as Record<string, unknown>),
    };
  }
  return {
    call,
    url: () => collector.url,
    list: async (token?: string) => (await call('GET', '', undefined, token)).consumers,
    async restart() {
      await collector.close();
      collector = await open();
    },
    async send(ids: string, members: EventOverrides = {}) {
      const events = [...ids].map((id) => buildWire({ id, session: 's1', seq: seq++, ...members }));
      expect(await post(collector.url, events, as('fleet'))).toBe(202);
    },
    /** Returns the ids of the Events that are left for a name. */
    async read(options: SubscribeOptions = {}, token = 'worker') {
      await using client = connect(collector.url, { token: toToken(token) });
      let ids = '';
      const onStatus = ({ type }: { type: string }) => void (ids += type === 'gap' ? '!' : '');
      for await (const { id } of client.subscribe({
        name: 'w',
        live: false,
        onStatus,
        ...options,
      })) {
        ids += id;
      }
      return ids;
    },
    async gauges() {
      const text = await (await fetch(`${collector.url}/metrics`, { headers: as('other') })).text();
      return text.match(/^aep_consumer_.*/gm) ?? [];
    },
  };
}

/** Stops the date, and returns a function that moves it, for the collector and its clients. */
export function controlDate(): (ms: number) => void {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  return (ms) => vi.setSystemTime(Date.now() + ms);
}
