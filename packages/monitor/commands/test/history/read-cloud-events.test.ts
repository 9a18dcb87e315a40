import '@aepkit/testkit/home-guard';

import { Readable } from 'node:stream';

import { expect, it, vi } from 'vitest';

import type { MonitorContext } from '../../src/context.js';
import { readCloudEvents } from '../../src/history/read-cloud-events.js';

it('recognizes a pretty-printed batch that arrives one byte at a time', async () => {
  const stdin = Readable.from(['[', '\r', '\n', ']'].map((text) => Buffer.from(text)));
  const options = { signal: new AbortController().signal, onForeign: vi.fn(), onDropped: vi.fn() };
  const lines = readCloudEvents({ stdin } as MonitorContext, '-', options);
  expect(await Array.fromAsync(lines)).toEqual([]);
});
