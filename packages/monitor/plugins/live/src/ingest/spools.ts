import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import type { Log } from '@aepkit/plugin';
import { hasLines, hasLinesOrLosses, openSpool } from '@aepkit/spool';
import { targetName } from '@aepkit/spool/target-name';
import { backgroundTimers, delay, own, serial, tryParseJson } from '@aepkit/utils';

import { FROM_HOOKS } from './hook-principal.js';
import type { HookIngest } from './ingest.js';
import type { HookValues } from './settings.js';

/** How often the collector looks into a spool, in milliseconds. */
const POLL_MS = 1000;
/**
 * Attempts to empty a spool that another process is reading, and the milliseconds between them.
 * After the last attempt, `flush` gives up.
 */
const MAX_TRIES = 50;
const TRY_MS = 20;
/** Room that a spool keeps for a full disk: 4 MiB, enough for about a thousand calls. */
const RESERVE_BYTES = 4 * 1024 ** 2;

/** Dependencies of {@link HookSpools}. */
export interface HookSpoolsDeps {
  readonly hookIngest: Pick<HookIngest, 'takeAll'>;
  readonly log: Log;
  /** Counts calls that cannot be stored. */
  readonly onLost: (count: number, reason: string) => void;
}

/**
 * The spools in which hook commands leave calls while no collector runs. Calls that cannot be
 * stored stay, and are tried again. A line that is not a call is logged and dropped, since it would
 * block the others for ever.
 */
export class HookSpools {
  readonly #deps: HookSpoolsDeps;
  readonly #inOrder = serial();
  readonly #closing = new AbortController();
  /** Spools whose error is in the log. It is logged once, not every second. */
  readonly #failing = new Set<string>();
  #folders: readonly string[] = [];
  /** The spool that keeps room for a full disk. */
  #reserved: string | undefined;

  constructor(deps: HookSpoolsDeps) {
    this.#deps = deps;
  }

  /** Takes calls from these folders until `close`. It does not create them. Never rejects. */
  async watch(folders: readonly string[]): Promise<void> {
    this.#folders = folders;
    while (!this.#closing.signal.aborted) {
      await this.flush({ maxTries: 1 });
      await delay(backgroundTimers, POLL_MS, this.#closing.signal);
    }
  }

  /**
   * Stores the calls in the spools, as far as that is possible now. Never rejects. The hook route
   * awaits this before it takes a new call. Flushes run one after the other, so a new call
   * overtakes neither the calls in the spools nor an earlier new call.
   */
  flush({ maxTries = MAX_TRIES } = {}): Promise<void> {
    return this.#inOrder(async () => {
      for (const path of this.#folders) await this.#drain(path, maxTries);
    });
  }

  /**
   * Creates a spool with room for a full disk, and fills that room up after each use. Never
   * rejects: without room, hook commands count the calls that they lose.
   */
  async keepReserve(path: string): Promise<void> {
    this.#reserved = path;
    await openSpool({ path })
      .then((spool) => spool.reserve(RESERVE_BYTES))
      .catch(() => undefined);
  }

  /** Returns how many calls of each agent wait on disk. Rejects with `SpoolError`. */
  async waiting(): Promise<ReadonlyMap<string, number>> {
    const counts = new Map<string, number>();
    for (const path of this.#folders.filter(hasLines)) {
      const spool = await openSpool({ path });
      for (const [agent, lines] of await spool.linesByLabel()) {
        counts.set(agent, (counts.get(agent) ?? 0) + lines);
      }
    }
    return counts;
  }

  /**
   * Settles after the delivery that runs. Calls that still wait stay on disk for the next start.
   */
  close(): Promise<void> {
    this.#closing.abort();
    return this.flush();
  }

  async #drain(path: string, maxTries: number): Promise<void> {
    const { log } = this.#deps;
    const { signal } = this.#closing;
    try {
      for (
        let tries = 0;
        tries < maxTries && !signal.aborted && hasLinesOrLosses(path);
        tries += 1
      ) {
        const spool = await openSpool({ path });
        // Losses come first, because the drain fails as long as the disk is full.
        this.#reportDropped(path, await spool.takeDropped());
        const { busy, delivered } = await spool.drain((lines) => this.#store(path, lines), {
          signal,
        });
        if (busy) await sleep(TRY_MS);
        if (delivered > 0 && path === this.#reserved) await this.keepReserve(path);
      }
      this.#failing.delete(path);
    } catch (error) {
      if (!this.#failing.has(path) && !signal.aborted) {
        log.error(
          { spool: path, err: error },
          'cannot take hook calls from the spool; trying again',
        );
      }
      this.#failing.add(path);
    }
  }

  #reportDropped(spool: string, dropped: number): void {
    if (dropped === 0) return;
    const { log, onLost } = this.#deps;
    onLost(dropped, 'the disk was full, or too many calls waited for the collector');
    log.warn({ spool, dropped }, 'hook calls are lost: the spool or its disk was full');
  }

  async #store(spool: string, lines: readonly string[]): Promise<void> {
    const { hookIngest, log, onLost } = this.#deps;
    const records = lines.map(parseLine);
    const { events, known, rejected } = await hookIngest.takeAll(records, FROM_HOOKS);
    const taken = rejected.filter(({ error }) => error.code === 'session-taken').length;
    if (taken > 0) {
      onLost(taken, 'its session belongs to another sender: see aep access list senders');
    }
    if (rejected.length > taken) {
      onLost(rejected.length - taken, 'a call that waited for the collector was unreadable');
    }
    for (const { index, error } of rejected) {
      // A hook command that cannot read a call leaves the reason in `lost`.
      log.warn(
        {
          spool,
          agent: own(records[index], 'agent'),
          reason: own(records[index], 'lost') ?? error.message,
        },
        'a hook call is lost: it cannot be read',
      );
    }
    log.info(
      { spool, calls: lines.length - rejected.length - known, known, events: events.length },
      'stored hook calls that had waited',
    );
  }
}

/** The content of a record is cut to 256 KiB, which leaves no room for more values than this. */
const MAX_RECORD_VALUES = 150_000;

/** Parses a line of JSON. Other text becomes undefined, which is not a record either. */
export function parseLine(line: string): unknown {
  return tryParseJson(line, { maxValues: MAX_RECORD_VALUES });
}

/**
 * Returns the folders in which hook commands of this user leave calls for a collector: one for
 * localhost, one for each of its other URLs.
 */
export function spoolFolders(
  url: string,
  { spool, 'public-url': publicUrls }: Pick<HookValues, 'spool' | 'public-url'>,
): readonly string[] {
  const local = new URL(url);
  // A collector that listens on every address is reached from here by the names of this machine.
  local.hostname = 'localhost';
  const names = new Set([local, url, ...publicUrls].map((address) => targetName(new URL(address))));
  return [...names].map((name) => join(spool, 'hooks', name));
}
