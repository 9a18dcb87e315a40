import { readFile, writeFile } from 'node:fs/promises';

import { COLLECTOR } from '@aepkit/collector/internal';
import { startEndpoint } from '@aepkit/endpoint';
import { type NatsLogOptions, openNatsLog } from '@aepkit/log-nats';
import natsPlugin from '@aepkit/log-nats/plugin';
import { startNats } from '@aepkit/testkit/nats';
import { jetstream, jetstreamManager, type StreamConfig } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';

import type { Filled } from '../frozen-files.ts';
import type { Home } from '../home.ts';
import { fillLog, type FrozenLog, type Log, LOG_PATHS } from '../log.ts';

const DUMP = 'streams.json';

interface DumpedStream {
  readonly config: StreamConfig;
  /** `data` is decoded as Latin-1, since a part can end within a character. */
  readonly messages: readonly { readonly subject: string; readonly data: string }[];
}

export function jetStreamLog(home: Home, url: string, options: Partial<NatsLogOptions> = {}): Log {
  const settings = { port: 0, data: home.data, subscriptions: true, store: url };
  const plugins = [...COLLECTOR.plugins, natsPlugin];
  return {
    home,
    serve: () => startEndpoint({ ...COLLECTOR, plugins, sources: { options: settings } }),
    open: () => openNatsLog({ url, ...options }),
  };
}

export async function fillJetStream(home: Home): Promise<Filled<FrozenLog>> {
  // These two limits get the stream a commit in several parts, and a snapshot.
  await using nats = await startNats({ config: 'max_payload: 6000' });
  const expected = await fillLog(jetStreamLog(home, nats.url, { windowBytes: 2000 }));
  await writeFile(home.file(DUMP), await dumpStreams(nats.url));
  return { paths: [...LOG_PATHS, DUMP], expected };
}

/** Returns every stream with its messages, as JSON. */
export async function dumpStreams(url: string): Promise<string> {
  await using connection = await connect({ servers: url });
  const { streams } = await jetstreamManager(connection);
  const dumped: DumpedStream[] = [];
  for await (const { config, state } of streams.list()) {
    const seqs = Array.from({ length: state.last_seq }, (_, index) => index + 1);
    const stored = await Promise.all(seqs.map((seq) => streams.getMessage(config.name, { seq })));
    const messages = stored
      .filter((message) => message !== null)
      .map(({ subject, data }) => ({ subject, data: Buffer.from(data).toString('latin1') }));
    dumped.push({ config, messages });
  }
  return `${JSON.stringify(dumped, undefined, 2)}\n`;
}

/** Publishes the thawed messages again. That renews their times, so they never expire. */
export async function restoreJetStream(home: Home, url: string): Promise<void> {
  await using connection = await connect({ servers: url });
  const { streams } = await jetstreamManager(connection);
  const dumped = JSON.parse(await readFile(home.file(DUMP), 'utf8')) as DumpedStream[];
  for (const { config, messages } of dumped) {
    await streams.add(config);
    for (const { subject, data } of messages) {
      await jetstream(connection).publish(subject, Buffer.from(data, 'latin1'));
    }
  }
}
