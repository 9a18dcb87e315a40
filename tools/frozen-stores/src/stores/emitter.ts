// What an agent keeps between its runs: its epochs, and the Events that it couldn't send yet.
import { createEmitter, type Emitter, type Transport } from '@aepkit/emitter';
import { fileEpochs } from '@aepkit/emitter/epoch-file';
import { spoolTransport } from '@aepkit/emitter/spool';

import { AGENT } from '../events.ts';
import type { Filled } from '../frozen-files.ts';
import type { Home } from '../home.ts';

export interface FrozenEmitter {
  /** The session `open`, which has a finished run and an unanswered request. */
  readonly open: {
    readonly source: string;
    readonly epoch: number;
    readonly run: string;
    readonly request: string;
  };
  /** The text of the Events in the spool. */
  readonly spooled: readonly string[];
}

export function openEmitter(home: Home, host: string, transport: Transport): Emitter {
  const epochs = fileEpochs({ path: home.file('epochs') });
  return createEmitter({ agent: AGENT, host, transport, epochs });
}

export function openSpool(home: Home, transport: Transport): ReturnType<typeof spoolTransport> {
  return spoolTransport({
    path: home.file('spool'),
    transport,
    maxBatchEvents: 1,
    onError: () => undefined,
  });
}

export async function fillEmitter(home: Home): Promise<Filled<FrozenEmitter>> {
  const spool = await openSpool(home, { send: () => Promise.reject(new Error('offline')) });
  const spooled: string[] = [];
  const emitter = openEmitter(home, 'laptop', {
    async send(batch, options) {
      await spool.send(batch, options);
      spooled.push(...batch.map(({ json }) => json));
    },
  });

  (await emitter.session('ended')).end();
  const session = await emitter.session('open');
  const run = await session.run('Bottle the 日本酒', ({ id }) => id);
  const options = [{ id: 'allow', label: 'Allow' }];
  const data = { kind: 'permission', prompt: 'Label them too?', options } as const;
  session.emit('attention.requested', { data });
  const [request = ''] = session.openRequests;
  await emitter.close();
  await spool.close();

  await deliverOne(home);

  const open = { source: session.source, epoch: session.epoch, run, request };
  return { paths: ['epochs', 'spool'], expected: { open, spooled: spooled.slice(1) } };
}

/** Leaves the spool's first file partly delivered. */
async function deliverOne(home: Home): Promise<void> {
  const failure = Promise.withResolvers<undefined>();
  let batches = 0;
  const spool = await openSpool(home, {
    send() {
      batches += 1;
      if (batches === 1) return Promise.resolve();
      failure.resolve(undefined);
      return Promise.reject(new Error('offline again'));
    },
  });
  await failure.promise;
  await spool.close();
}
