import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { targetName } from '@aepkit/agents/hook-client/protocol';
import type { Logger } from '@aepkit/plugin';
import { openSpool } from '@aepkit/spool';
import { hasLines, hasLinesOrLosses } from '@aepkit/spool/internal';
import { backgroundTimers, delay, own, serial, tryParseJson } from '@aepkit/utils';

import { FROM_HOOKS } from './hook-principal.js';
import type { HookIngest } from './ingest.js';
import type { HookValues } from './settings.js';

const POLL_INTERVAL_MS = 1000;
/** How often `flush` tries to drain a spool that another process has locked. */
const MAX_TRIES = 50;
const RETRY_DELAY_MS = 20;
/** Space set aside in case the disk fills up, enough for about a thousand calls. */
const RESERVE_BYTES = 4 * 1024 ** 2;

export interface HookSpoolsDeps {
  readonly hookIngest: Pick<HookIngest, 'takeAll'>;
  readonly logger: Logger;
  /** Counts calls that cannot be stored. */
  readonly onLost: (count: number, reason: string) => void;
}

/**
 * Drains the spools where hook commands leave their calls while no monitor is running. Transient
 * failures are retried. An invalid line is logged and dropped, since it would block the rest
 * forever.
 */
export class HookSpools {
  readonly #deps: HookSpoolsDeps;
  readonly #inOrder = serial();
  readonly #closing = new AbortController();
  /** Spools whose error has been logged, so that it isn't repeated every second. */
  readonly #failingSpools = new Set<string>();
  readonly #folders: readonly string[];
  #reservePath: string | undefined;

  /** Polls the folders until `close`, without creating them. */
  constructor(folders: readonly string[], deps: HookSpoolsDeps) {
    this.#folders = folders;
    this.#deps = deps;
    void this.#watch();
  }

  /**
   * Stores as many spooled calls as possible. Never rejects. The hook route awaits this for every
   * new call, and flushes are serialized, so a new call can't overtake a spooled or an earlier one.
   */
  flush({ maxTries = MAX_TRIES } = {}): Promise<void> {
    return this.#inOrder(async () => {
      for (const path of this.#folders) await this.#drain(path, maxTries);
    });
  }

  /**
   * Reserves disk space in a spool, and tops it up after each drain. This is best effort: without a
   * reserve, hook commands still count the calls that they lose.
   */
  async keepReserve(path: string): Promise<void> {
    this.#reservePath = path;
    await openSpool({ path })
      .then((spool) => spool.reserve(RESERVE_BYTES))
      .catch(() => undefined);
  }

  /** Counts the spooled calls by agent. Rejects if a spool can't be read. */
  async countByAgent(): Promise<ReadonlyMap<string, number>> {
    const counts = new Map<string, number>();
    for (const path of this.#folders.filter(hasLines)) {
      const spool = await openSpool({ path });
      for (const [agent, lines] of await spool.linesByLabel()) {
        counts.set(agent, (counts.get(agent) ?? 0) + lines);
      }
    }
    return counts;
  }

  /** Waits for the delivery in flight. The remaining calls stay on disk for the next start. */
  close(): Promise<void> {
    this.#closing.abort();
    return this.flush();
  }

  async #watch(): Promise<void> {
    while (!this.#closing.signal.aborted) {
      await this.flush({ maxTries: 1 });
      await delay(backgroundTimers, POLL_INTERVAL_MS, this.#closing.signal);
    }
  }

  async #drain(path: string, maxTries: number): Promise<void> {
    const { logger } = this.#deps;
    const { signal } = this.#closing;
    try {
      for (let tries = 0; tries < maxTries; tries += 1) {
        if (signal.aborted || !hasLinesOrLosses(path)) break;
        const spool = await openSpool({ path });
        // Report losses first, because draining fails for as long as the disk is full.
        this.#reportDropped(path, await spool.takeDropped());
        const { busy, delivered } = await spool.drain((lines) => this.#store(path, lines), {
          signal,
        });
        if (busy) await sleep(RETRY_DELAY_MS);
        if (delivered > 0 && path === this.#reservePath) await this.keepReserve(path);
      }
      this.#failingSpools.delete(path);
    } catch (error) {
      if (!this.#failingSpools.has(path) && !signal.aborted) {
        logger.error({ spool: path, err: error }, 'cannot drain the spool; retrying');
      }
      this.#failingSpools.add(path);
    }
  }

  #reportDropped(spool: string, dropped: number): void {
    if (dropped === 0) return;
    const { logger, onLost } = this.#deps;
    onLost(
      dropped,
      'the disk was full, the power failed, or too many calls waited for the monitor',
    );
    logger.warn(
      { spool, dropped },
      'lost hook calls to a full spool or disk, or to a power failure',
    );
  }

  async #store(spool: string, lines: readonly string[]): Promise<void> {
    const { hookIngest, logger, onLost } = this.#deps;
    const records = lines.map(parseLine);
    const { events, known, rejected } = await hookIngest.takeAll(records, FROM_HOOKS);
    const foreignCount = rejected.filter(({ error }) => error.code === 'session-taken').length;
    if (foreignCount > 0) {
      onLost(foreignCount, 'its session belongs to another sender: see aep access list senders');
    }
    if (rejected.length > foreignCount) {
      onLost(rejected.length - foreignCount, 'a spooled call was unreadable');
    }
    for (const { index, error } of rejected) {
      // A hook command that cannot read a call leaves the reason in `lost`.
      const reason = own(records[index], 'lost') ?? error.message;
      const agent = own(records[index], 'agent');
      logger.warn({ spool, agent, reason }, 'dropped an unreadable hook call');
    }
    logger.info(
      { spool, calls: lines.length - rejected.length - known, known, events: events.length },
      'stored spooled hook calls',
    );
  }
}

/** A record's content is truncated to 256 KiB, which can't hold more values than this. */
const MAX_RECORD_VALUES = 150_000;

/** Returns undefined for invalid JSON, which is then rejected like any other invalid record. */
export function parseLine(line: string): unknown {
  return tryParseJson(line, { maxValues: MAX_RECORD_VALUES });
}

/** Returns this user's spool folders for a monitor: one for localhost, and one per other URL. */
export function spoolFolders(
  url: string,
  { spool, 'public-url': publicUrls }: Pick<HookValues, 'spool' | 'public-url'>,
): readonly string[] {
  const local = new URL(url);
  // Local hooks use localhost to reach a monitor that listens on all addresses.
  local.hostname = 'localhost';
  const names = new Set([local, url, ...publicUrls].map((address) => targetName(new URL(address))));
  return [...names].map((name) => join(spool, 'hooks', name));
}
