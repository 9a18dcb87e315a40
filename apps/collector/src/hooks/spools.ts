import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { spoolFolder } from '@aepkit/config/folders';
import type { EndpointLog } from '@aepkit/endpoint';
import type { Ingress } from '@aepkit/hub';
import { openSpool, type Spool } from '@aepkit/spool';
import { hasLines } from '@aepkit/spool/peek';
import { targetName } from '@aepkit/spool/place';

import type { HookIngest } from './ingest.js';

/** How often the collector looks into a spool, in milliseconds. */
const POLL_MS = 1000;
/** How often a direct call looks whether another process has emptied a spool, and how long it waits in between. */
const MAX_TRIES = 50;
const TRY_MS = 20;

/** Only this user can write into the spools. */
const SPOOL: Ingress = { principal: { name: 'spool', scopes: new Set(['emit'] as const), authenticated: true }, via: 'adapter' };

type OnLost = (count: number, reason: string) => void;

/** Parts of {@link HookSpools}. */
export interface HookSpoolsParts {
  readonly hookIngest: Pick<HookIngest, 'takeAll'>;
  readonly log: EndpointLog;
  /** Counts calls that cannot be stored. */
  readonly onLost?: OnLost;
  /** Default 1,000. */
  readonly pollMs?: number;
}

/** The spools in which hook commands leave calls while no collector runs. */
export interface HookSpools {
  /** Takes calls from these folders from now on. It does not create them. */
  start(folders: readonly string[]): void;
  /** Waits until the calls that wait are stored, or cannot be for the moment. A direct call must not overtake them, nor each other. Never rejects. */
  ahead(): Promise<void>;
  /** Returns the number of calls that wait on disk. Undefined if a spool is unreadable. */
  waiting(): Promise<number | undefined>;
  /** Settles after the delivery that runs. */
  close(): Promise<void>;
}

/** Creates {@link HookSpools}. */
export function createSpools({ hookIngest, log, onLost, pollMs = POLL_MS }: HookSpoolsParts): HookSpools {
  let drains: readonly Drain[] = [];
  let timer: NodeJS.Timeout | undefined;
  let last: Promise<void> = Promise.resolve();
  return {
    start(folders) {
      drains = folders.map((path) => new Drain(path, hookIngest, log, onLost));
      const drainAll = (): void => {
        for (const drain of drains) void drain.run();
      };
      timer = setInterval(drainAll, pollMs).unref();
      drainAll();
    },
    ahead() {
      last = last.then(async () => {
        for (const drain of drains) await drain.finish();
      });
      return last;
    },
    async waiting() {
      const counts = await Promise.all(drains.map((drain) => drain.waiting())).catch(() => undefined);
      return counts?.reduce((sum, count) => sum + count, 0);
    },
    async close() {
      clearInterval(timer);
      await Promise.all(drains.map((drain) => drain.close()));
    },
  };
}

/**
 * Stores the calls of one spool. Calls that cannot be stored stay, and are tried again. A line that is not a call is logged and dropped, since it
 * would block the others for ever.
 */
class Drain {
  readonly #path: string;
  readonly #hookIngest: Pick<HookIngest, 'takeAll'>;
  readonly #log: EndpointLog;
  readonly #onLost: OnLost | undefined;
  #spool: Promise<Spool> | undefined;
  #running: Promise<'done' | 'busy' | 'failed'> | undefined;
  #closed = false;
  #failing = false;

  constructor(path: string, hookIngest: Pick<HookIngest, 'takeAll'>, log: EndpointLog, onLost: OnLost | undefined) {
    this.#path = path;
    this.#hookIngest = hookIngest;
    this.#log = log;
    this.#onLost = onLost;
  }

  run(): Promise<'done' | 'busy' | 'failed'> {
    if (this.#closed || !hasLines(this.#path)) return Promise.resolve('done');
    this.#running ??= this.#drain().finally(() => (this.#running = undefined));
    return this.#running;
  }

  async waiting(): Promise<number> {
    if (!hasLines(this.#path)) return 0;
    const spool = await openSpool({ path: this.#path });
    return (await spool.stats().finally(() => spool.close())).lines;
  }

  async finish(): Promise<void> {
    // A run that was about to end has not seen the latest lines.
    for (let tries = 0; tries < MAX_TRIES && !this.#closed && hasLines(this.#path); tries += 1) {
      const result = await this.run();
      if (result === 'failed') return;
      if (result === 'busy') await sleep(TRY_MS);
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    const spool = await this.#spool?.catch(() => undefined);
    await spool?.close();
    await this.#running;
  }

  async #drain(): Promise<'done' | 'busy' | 'failed'> {
    const path = this.#path;
    try {
      const spool = await (this.#spool ??= openSpool({ path }));
      const { busy } = await spool.drain((lines) => this.#deliver(lines));
      if (busy) return 'busy';
      const dropped = await spool.takeDropped();
      if (dropped > 0) {
        this.#onLost?.(dropped, 'too many calls waited for the collector');
        this.#log.warn({ spool: path, dropped }, 'hook calls are lost: the spool was full');
      }
      this.#failing = false;
      return 'done';
    } catch (error) {
      this.#spool = undefined;
      // Once, not every second.
      if (!this.#failing && !this.#closed) this.#log.error({ spool: path, err: error }, 'cannot take hook calls from the spool; trying again');
      this.#failing = true;
      return 'failed';
    }
  }

  async #deliver(lines: readonly string[]): Promise<void> {
    const records = lines.map(parseLine);
    const { events, known, rejected } = await this.#hookIngest.takeAll(records, SPOOL);
    if (rejected.length > 0) this.#onLost?.(rejected.length, 'a call that waited for the collector was unreadable');
    for (const { index, error } of rejected) {
      // A hook command that cannot read a call leaves the reason.
      const { agent, lost = error.message } = (records[index] ?? {}) as { readonly agent?: unknown; readonly lost?: unknown };
      this.#log.warn({ spool: this.#path, agent, reason: lost }, 'a hook call is lost: it cannot be read');
    }
    this.#log.info({ spool: this.#path, calls: lines.length - rejected.length - known, known, events: events.length }, 'stored hook calls that had waited');
  }
}

/** Parses a line of JSON. Other text becomes undefined, which is not a record either. */
export function parseLine(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

/** Addresses of a collector. */
export interface HookSpoolsAddress {
  /** `--spool`: a folder, `off`, or undefined for that of the user. */
  readonly spool: string | undefined;
  readonly url: string;
  readonly publicUrls: readonly string[];
}

/** Returns the folders in which hook commands of this user leave calls for a collector: one for this machine, one for each other name it has. */
export function spoolFolders({ spool, url, publicUrls }: HookSpoolsAddress): readonly string[] {
  const root = spoolFolder({ platform: process.platform, home: homedir(), env: { ...process.env, AEP_SPOOL: spool } });
  if (root === undefined) return [];
  const own = new URL(url);
  const local = new URL(own);
  // A collector that listens on every address is reached from here by the names of this machine.
  local.hostname = 'localhost';
  const names = new Set([local, own, ...publicUrls.map((text) => new URL(text))].map(targetName));
  return [...names].map((name) => join(root, 'hooks', name));
}
