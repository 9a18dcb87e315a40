import { randomUUID } from 'node:crypto';

import type { WireEvent } from '@aepkit/envelope';
import type { EventLog, Sender } from '@aepkit/hub';
import { replayRemaining } from '@aepkit/hub/internal';
import { buildWire, type EventOverrides } from '@aepkit/testkit';
import { type NatsCluster } from '@aepkit/testkit/nats';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { onTestFinished } from 'vitest';

import { type NatsLog, type NatsLogOptions, openNatsLog } from '../../src/index.js';

export const PATIENT = { timeout: 60_000 };
export const TOKEN = 'token-of-the-team-0123456789abcdefghijklmn';

/** A new stream, which `open` opens as one more process would. */
export function createStream(nats: NatsCluster, defaults: Partial<NatsLogOptions> = {}) {
  const name = randomUUID();
  const url = `${nats.url}/${name}`;
  return {
    name,
    url,
    async open(options: Partial<NatsLogOptions> = {}): Promise<NatsLog> {
      const log = await openNatsLog({ url, ...defaults, ...options });
      onTestFinished(() => log.close());
      return log;
    },
  };
}

/** Connects as an operator would. */
export async function administer({ members }: NatsCluster) {
  const connection = await connect({ servers: members.map(({ url }) => url) });
  onTestFinished(() => connection.close());
  const manager = await jetstreamManager(connection);
  return { connection, streams: manager.streams, client: manager.jetstream() };
}

export function sender(name: string): Sender {
  return { name, mayAdopt: false, isExempt: () => false };
}

/** The Event with the id `SESSION-SEQ`. */
export function wire(session: string, seq: number, overrides: EventOverrides = {}): WireEvent {
  return buildWire({ id: `${session}-${seq}`, session, seq, ...overrides });
}

export function padded(session: string, seq: number, length: number): WireEvent {
  return wire(session, seq, { data: { text: 'é'.repeat(length / 2) } });
}

/** Returns the id of each Event after an offset, and `gap` where the log reports one. */
export async function readIds(log: EventLog, offset = 0): Promise<string[]> {
  const chunks = await Array.fromAsync(replayRemaining(log, offset, log.offset()));
  return chunks.flatMap((chunk) =>
    chunk === 'gap' ? chunk : chunk.flatMap((step) => ('wire' in step ? step.wire.event.id : [])),
  );
}

/** Returns an array that collects the id of each Event that the log stores from now on. */
export function watchIds(log: EventLog): string[] {
  const ids: string[] = [];
  log.onCommit(({ events, admissions }) => {
    const admitted = events.filter((_, index) => admissions[index] === 'admitted');
    ids.push(...admitted.map(({ event }) => event.id));
  });
  return ids;
}

export function post(url: string, { json }: WireEvent): Request {
  const headers = {
    authorization: `Bearer ${TOKEN}`,
    'aep-version': '0.1',
    'content-type': 'application/x-ndjson',
  };
  return new Request(`${url}/events`, { method: 'POST', headers, body: `${json}\n` });
}
