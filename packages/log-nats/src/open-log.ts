import { dedupeKey, type WireEvent } from '@aepkit/envelope';
import { detach } from '@aepkit/envelope/internal';
import type { CommittedBatch, EventLog, Follower, Original } from '@aepkit/hub';
import { attributesOf, holdLease } from '@aepkit/hub/durable';
import { addListener, checkOptionNames, type OptionNames } from '@aepkit/utils';

import { Connection } from './connection.js';
import type { Entry } from './entries.js';
import { closedError } from './errors.js';
import { createFindTime } from './find-time.js';
import { SLOTS, toRows } from './format.js';
import { createLease } from './lease.js';
import { createNames } from './names.js';
import type { NatsLogOptions } from './options.js';
import { Reader } from './reader.js';
import { replay } from './replay.js';
import { resolveOptions, type Settings } from './settings.js';
import { State } from './state.js';
import { Stream } from './stream.js';
import { Transport } from './transport.js';
import { Writer } from './writer.js';

const OPTIONS: OptionNames<NatsLogOptions> = {
  url: true,
  password: true,
  credentials: true,
  tls: true,
  replicas: true,
  windowBytes: true,
  buffer: true,
  bufferBytes: true,
  onDelete: true,
  onError: true,
  onWarning: true,
  retentionMs: true,
  maxBytes: true,
  pageLength: false,
};

/** A log that several processes share. Its functions are bound, so you can pass them around. */
export interface NatsLog
  extends
    Required<Omit<EventLog, 'findSessions' | 'deduplicatesAll' | 'erase' | 'hasHole'>>,
    AsyncDisposable {
  /** Identity of the log, the same in all processes. */
  readonly id: string;
  /** Finishes pending appends, hands over its followers, and disconnects. */
  readonly close: () => Promise<void>;
}

interface Bookmark {
  readonly text: string;
  /** The end of the Events that it vouches for. */
  readonly cursor: string;
}

/**
 * Opens a log on NATS, creating its streams if they're missing. Any number of processes can share
 * it. A replicated stream needs NATS 2.10.27 or later, and a single server 2.9.
 *
 * An acknowledged batch is on most of the servers, and is stored whole or not at all. A replay by
 * position reaches only what's in memory, which after a start is the window, and gets a gap marker
 * beyond that. Past 100,000 sessions, the sender that has the most loses ownership of its idlest.
 * Two processes that get the same Event without a session at once both store it. Commands travel
 * through NATS without being stored there in full. A stream has offsets for 100 billion commits.
 *
 * Each replay holds the whole commit that it has reached in memory. Sessions can't be erased, since
 * one message holds a whole commit, and messages can't be changed.
 *
 * @throws `LogError` `unavailable` if NATS fails or is too old, or `newer-schema` if the stream
 * belongs to another program or a newer version.
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * const aep = createServer({ token, events: await openNatsLog({ url: 'nats://127.0.0.1' }) });
 * ```
 */
export async function openNatsLog(options: NatsLogOptions): Promise<NatsLog> {
  checkOptionNames('openNatsLog', options, OPTIONS);
  const settings = resolveOptions(options);
  const connection = await Connection.open(settings, options.onError);
  try {
    const stream = await Stream.open(connection, settings, options);
    const state = await State.open(connection, settings);
    return createLog(await Reader.open(stream, settings), state, settings);
  } catch (error) {
    await connection.close();
    throw error;
  }
}

function createLog(reader: Reader, state: State, settings: Settings): NatsLog {
  const { stream, entries } = reader;
  const { connection } = stream;
  const writer = new Writer(reader, settings.windowBytes);
  const listeners = new Set<(batch: CommittedBatch) => void>();
  const leaders = new Set<Follower>();
  let transport: Transport | undefined;
  let closed: Promise<void> | undefined;

  // Every message moves the offset, so listeners get an empty batch for one without Events.
  reader.entryListeners.add((entry) => {
    const batch = toBatch(entry);
    for (const listener of [...listeners]) listener(batch);
  });

  async function findOriginal({ event }: WireEvent): Promise<Original | undefined> {
    await reader.sync();
    const key = dedupeKey(event);
    const seq = reader.view.findStored(event, stream.first);
    if (seq === undefined) return undefined;
    const commit = await entries.get(seq);
    const rows = commit === undefined ? [] : toRows(seq, commit);
    const row = rows.find(
      (each) => each.admission === 'admitted' && dedupeKey(attributesOf(each.wire)) === key,
    );
    if (row === undefined) return {};
    detach(row.wire);
    return { wire: row.wire, sender: row.sender };
  }

  /** The two streams can lose their last writes separately, so a bookmark has to be checked. */
  async function bookmark(name: string): Promise<string | undefined> {
    const { value } = await connection.retry(() => state.get(`bookmark ${name}`));
    const saved = value as Bookmark | undefined;
    return saved !== undefined && (await reader.isIntact(saved.cursor)) ? saved.text : undefined;
  }

  async function close(): Promise<void> {
    await Promise.all(Array.from(leaders, (leader) => leader.close()));
    transport?.close();
    await writer.close();
    await connection.close();
  }

  const log: NatsLog = {
    id: reader.view.streamId,
    buffer: settings.buffer,
    durable: true,
    offset: () => reader.view.seq * SLOTS,
    cursor: () => reader.cursor(),
    resolveCursor: (cursor) => reader.resolveCursor(cursor),
    findOffset: (time) => reader.findOffset(time),
    findTime: createFindTime(reader),
    names: createNames(state.section('name')),
    append: (events, sender) => writer.append(events, sender),
    missed: (earliest) => writer.missed(earliest),
    findLoss: (offset) => Promise.resolve(reader.view.losses.find(offset)),
    replay: (from, upTo, hint) => replay(reader, from, upTo, hint),
    onCommit: (listener) => addListener(listeners, listener),
    findOriginal,
    async findOwner(session) {
      await reader.sync();
      return reader.view.findOwner(session, stream.first);
    },
    bookmark,
    async setBookmark(name, text) {
      const saved: Bookmark = { text, cursor: reader.cursor() };
      await connection.retry(() => state.set(`bookmark ${name}`, saved));
    },
    shared: {
      sync: reader.sync,
      onReset: (listener) => addListener(reader.resetListeners, listener),
      lead(name, task, graceMs = 0) {
        if (closed !== undefined) throw closedError();
        const lease = createLease(state, name);
        const leader = holdLease(lease, task, graceMs, (error) => connection.report(error));
        leaders.add(leader);
        return { close: () => leader.close().finally(() => leaders.delete(leader)) };
      },
      createRouter(options) {
        if (transport !== undefined) {
          throw new TypeError('this log already has a router. Open one log for each server');
        }
        transport = new Transport(connection, settings.name, log, options);
        return transport.router;
      },
    },
    close() {
      closed ??= close();
      return closed;
    },
    [Symbol.asyncDispose]: () => log.close(),
  };
  return log;
}

function toBatch({ seq, type, commit }: Entry): CommittedBatch {
  const valid = type === 'commit' ? commit : undefined;
  const rows = valid === undefined ? [] : toRows(seq, valid);
  return {
    events: rows.map(({ wire }) => wire),
    admissions: rows.map(({ admission }) => admission),
    senders: rows.map(({ sender }) => sender),
    offsets: rows.map(({ offset }) => offset),
    offset: seq * SLOTS,
    ...(valid?.missed && { loss: valid.missed }),
  };
}
