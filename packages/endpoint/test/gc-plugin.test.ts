import v8 from 'node:v8';
import vm from 'node:vm';

import { EventBytes } from '@aepkit/binding/internal/node';
import type { WireEvent } from '@aepkit/envelope';
import type { CommittedBatch } from '@aepkit/hub';
import { buildWire, tick } from '@aepkit/testkit';
import { replaceBuiltins } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { createGcPlugin } from '../src/gc-plugin.js';

const decoded = (length: number) => buildWire({ data: { text: 'x'.repeat(length) } });

function inBytes(length: number): WireEvent {
  const bytes = Buffer.from(decoded(length).json);
  return new EventBytes(bytes).parse(0, bytes.length);
}

it.each([
  ['large Events in their bytes', inBytes(5000), 10, 1, true],
  ['small ones', inBytes(500), 100, 0, true],
  ['decoded ones', decoded(5000), 10, 0, false],
])(
  'after a few megabytes of %s, it collects only if V8 would be late',
  async (_, wire, rounds, count, isTuned) => {
    const [collect, setFlagsFromString] = [vi.fn(), vi.fn()];
    replaceBuiltins(v8, { setFlagsFromString });
    replaceBuiltins(vm, { runInNewContext: () => collect });
    const onCommit = vi.fn<(listener: (batch: Pick<CommittedBatch, 'events'>) => void) => void>();
    await createGcPlugin().setup?.({ store: { events: { onCommit } } } as never, {} as never, {});

    const [commit] = onCommit.mock.lastCall!;
    for (let round = 0; round < rounds; round += 1) commit({ events: Array(100).fill(wire) });
    await tick();
    expect([collect.mock.calls.length, setFlagsFromString.mock.calls.length > 0]).toEqual([
      count,
      isTuned,
    ]);
  },
);
