// The stream is read without consumers. Its leader republishes each message as it's stored, and
// anything else is fetched by sequence number. A consumer would live on one server and need the
// cluster's own leader to be replaced, so it could stall long after the stream had recovered.
import { randomUUID } from 'node:crypto';

import { LogError } from '@aepkit/hub/durable';
import { BoundedMap, notify, Wakeup } from '@aepkit/utils';
import type { ClusterInfo, StreamInfo } from '@nats-io/jetstream';
import { millis } from '@nats-io/transport-node';

import type { Connection, StoredMessage } from './connection.js';
import { unavailable } from './errors.js';
import type { NatsLogOptions } from './options.js';
import { findDeletion, findFirst, toLimits, warnOfChangedLimits } from './retention.js';
import type { Settings } from './settings.js';

const DESCRIPTION = /^aepkit log, format 1, id ([\da-f-]{36})$/;
const RECENT_MESSAGES = 10_000;
const RECENT_BYTES = 16 * 1024 ** 2;
/** A read asks for about this much at once. */
const PAGE_BYTES = 2 * 1024 ** 2;
const PAGE_MESSAGES = 32;
/** Servers wait at least four seconds for their leader before they elect another. */
const LEADER_LEASE_MS = 3500;

/** A message's subject. Only the latest snapshot is ever looked up by it. */
export type Subject = 'commit' | 'part' | 'snapshot';

export interface Bounds {
  /** Differs if the stream has been deleted and created again. */
  readonly id: string;
  /** If the stream is empty, this is `last + 1`. */
  readonly first: number;
  readonly last: number;
}

export class Stream {
  /** The highest sequence number that's known to exist. */
  last = 0;
  /** The lowest one that retention had left at the last look. */
  first = 1;
  /** Signs that the stream may have lost messages. Whoever checks that subtracts them. */
  doubts = 0;
  /** Wakes when `last` or `doubts` may have changed. */
  readonly changed: Wakeup = new Wakeup();
  readonly connection: Connection;
  readonly #name: string;
  readonly #recent = new BoundedMap<Buffer>(RECENT_MESSAGES, { maxSize: RECENT_BYTES });
  readonly #onDelete: NatsLogOptions['onDelete'];
  #lastLook: StreamInfo | undefined;

  private constructor(connection: Connection, name: string, onDelete: NatsLogOptions['onDelete']) {
    this.#onDelete = onDelete;
    this.connection = connection;
    this.#name = name;
    connection.nats.subscribe(`${name}.live.>`, {
      callback: (error, message) => {
        if (error !== null) connection.report(error);
        else this.#receive(Number(message.headers?.get('Nats-Sequence')), message.data);
      },
    });
    // The servers may have lost power, and with it their last messages.
    connection.reconnectListeners.add(() => this.doubt());
  }

  static async open(
    connection: Connection,
    settings: Settings,
    { onDelete, onWarning }: Pick<NatsLogOptions, 'onDelete' | 'onWarning'>,
  ): Promise<Stream> {
    const { name } = settings;
    const limits = toLimits(settings);
    const wanted = {
      ...limits,
      name,
      description: `aepkit log, format 1, id ${randomUUID()}`,
      subjects: [`${name}.log.>`],
      republish: { src: `${name}.log.>`, dest: `${name}.live.>` },
      deny_delete: true,
    };
    const config = await connection.ensureStream(wanted, settings.replicas);
    if (!DESCRIPTION.test(config.description ?? '')) {
      throw new LogError(
        'newer-schema',
        `the stream ${name} belongs to another program, or to a newer version. Upgrade, or end the URL with another name, such as /events`,
      );
    }
    const stream = new Stream(connection, name, onDelete);
    if (config.max_age !== limits.max_age || config.max_bytes !== limits.max_bytes) {
      warnOfChangedLimits(config, settings, onWarning);
      // With a look beforehand, what the new limits delete at once is reported too.
      await stream.bounds();
      await connection.retry(() => connection.manager.streams.update(name, limits));
    }
    return stream;
  }

  /** Returns the message's sequence number. A retry can store it more than once. */
  async publish(subject: Subject, data: Buffer): Promise<number> {
    const { connection } = this;
    const publish = () => connection.client.publish(`${this.#name}.log.${subject}`, data);
    return (await connection.retry(publish)).seq;
  }

  /** Only accepts the answer of a leader that can't have been replaced yet. */
  async bounds(): Promise<Bounds> {
    const info = await this.connection.retry(async () => {
      const answer = await this.connection.manager.streams.info(this.#name);
      if (!hasQuorum(answer.cluster, answer.config.num_replicas)) throw unavailable();
      return answer;
    });
    const deletion = this.#lastLook && findDeletion(this.#lastLook, info);
    this.#lastLook = info;
    if (deletion !== undefined) notify(this.#onDelete, deletion);

    const { config, state } = info;
    const [, id = ''] = DESCRIPTION.exec(config.description ?? '') ?? [];
    this.first = findFirst(info);
    this.reach(state.last_seq);
    return { id, first: this.first, last: state.last_seq };
  }

  /** Notes that a message exists. */
  reach(seq: number): void {
    this.last = Math.max(this.last, seq);
    this.changed.wake();
  }

  doubt(): void {
    this.#recent.clear();
    this.last = 0;
    this.doubts += 1;
    this.changed.wake();
  }

  /** Returns undefined if the stream doesn't have the message. */
  async get(seq: number): Promise<Buffer | undefined> {
    const recent = seq < this.first ? undefined : this.#recent.get(String(seq));
    return recent ?? (await this.#fetch({ seq }))?.data;
  }

  /** Returns when a message was stored, in Unix milliseconds, unless the stream doesn't have it. */
  async getTime(seq: number): Promise<number | undefined> {
    return (await this.#fetch({ seq }))?.time;
  }

  getMessage(seq: number): Promise<StoredMessage | undefined> {
    return this.#fetch({ seq });
  }

  getLatest(subject: Subject): Promise<StoredMessage | undefined> {
    return this.#fetch({ last_by_subj: `${this.#name}.log.${subject}` });
  }

  /** Yields each message from `first` to `last`, without data if the stream doesn't have it. */
  async *range(first: number, last: number): AsyncGenerator<[seq: number, data?: Buffer]> {
    let count = 1;
    for (let seq = first; seq <= last;) {
      const length = Math.min(count, last - seq + 1);
      const page = await Promise.all(Array.from({ length }, (_, index) => this.get(seq + index)));
      for (const data of page) {
        yield data === undefined ? [seq] : [seq, data];
        seq += 1;
      }
      const largest = Math.max(...page.map((data) => data?.length ?? 1));
      count = Math.min(2 * count, PAGE_MESSAGES, Math.ceil(PAGE_BYTES / largest));
    }
  }

  #fetch(query: Parameters<Connection['getMessage']>[1]): Promise<StoredMessage | undefined> {
    return this.connection.retry(() => this.connection.getMessage(this.#name, query));
  }

  #receive(seq: number, data: Uint8Array): void {
    if (!Number.isSafeInteger(seq)) return;
    // A sequence number that comes twice has been reused.
    if (this.#recent.has(String(seq))) this.doubt();
    // A small message is copied, since it's a slice of everything that arrived with it.
    const { buffer, byteOffset, length } = data;
    const isLarge = length > buffer.byteLength / 2;
    const own = isLarge ? Buffer.from(buffer, byteOffset, length) : Buffer.from(data);
    this.#recent.set(String(seq), own, length);
    this.reach(seq);
  }
}

function hasQuorum(cluster: ClusterInfo | undefined, replicas: number): boolean {
  if (replicas === 1) return true;
  const followers = cluster?.replicas?.filter(
    ({ active, offline }) => !offline && active > 0 && millis(active) < LEADER_LEASE_MS,
  );
  return Boolean(cluster?.leader) && (followers?.length ?? 0) + 1 > replicas / 2;
}
