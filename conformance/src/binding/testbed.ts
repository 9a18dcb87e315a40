import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { own, ownString } from '@aepkit/utils';
import { replaceFile } from '@aepkit/utils/files';

import { ConformanceError } from '../endpoint/errors.js';
import type { Binding, RunningCollector } from './binding.js';

export const MAX_EVENT_BYTES = 65_536;
/** How many Events the collector can replay per session. */
export const REPLAY_BUFFER = 200;

/** Each caller's scopes and limits, in token file syntax. */
const CALLERS = {
  member: ['emit,observe'],
  rival: ['emit,observe'],
  writer: ['emit'],
  reader: ['observe'],
  revoked: ['emit,observe'],
  private: ['emit,observe', 'only=own'],
  restricted: ['emit,observe', 'agent=another-agent'],
  throttled: ['emit', 'rate=1'],
} as const;

export type CallerName = keyof typeof CALLERS;

/** The caller that sends and reads over plain HTTP, to cross-check the binding. */
export const WITNESS = 'witness';

/** A collector running the binding, with a token for each kind of caller. */
export class Testbed {
  readonly binding: Binding;
  /** The binding's address. */
  address = '';
  /** The collector's base URL. */
  url = '';
  readonly #folder: string;
  readonly #secret = randomBytes(16).toString('hex');
  /** Lines of the token file, by name. */
  readonly #entries = new Map<string, string>();
  #collector: RunningCollector | undefined;

  private constructor(binding: Binding, folder: string) {
    this.binding = binding;
    this.#folder = folder;
  }

  /** Starts the collector in a temporary folder. */
  static async open(binding: Binding): Promise<Testbed> {
    const testbed = new Testbed(binding, await mkdtemp(join(tmpdir(), 'aep-conformance-')));
    try {
      await testbed.#addCallers();
      await testbed.#start();
      return testbed;
    } catch (error) {
      await testbed.close();
      throw error;
    }
  }

  /** Returns a caller's token. The one for `stranger` isn't registered. */
  token(name: CallerName | typeof WITNESS | 'stranger'): string {
    return `${name}-${this.#secret}`;
  }

  async revoke(name: CallerName): Promise<void> {
    this.#entries.delete(name);
    await this.#writeTokens();
    await this.#collector?.reload();
  }

  /** Restarts the collector on the same ports. */
  async restart(): Promise<void> {
    await this.#collector?.close();
    await this.#start();
  }

  async close(): Promise<void> {
    await this.#collector?.close();
    await rm(this.#folder, { recursive: true, force: true });
  }

  async #addCallers(): Promise<void> {
    this.#entries.set(WITNESS, `${WITNESS} emit,observe ${this.token(WITNESS)}`);
    for (const [name, [scopes, ...limits]] of Object.entries(CALLERS)) {
      const token = this.token(name as CallerName);
      const proof = (await this.binding.identify?.(token)) ?? token;
      this.#entries.set(name, [name, scopes, proof, ...limits].join(' '));
    }
    await this.#writeTokens();
  }

  #writeTokens(): Promise<void> {
    return replaceFile(join(this.#folder, 'tokens'), [...this.#entries.values()].join('\n'));
  }

  async #start(): Promise<void> {
    const settings = {
      port: portOf(this.url),
      data: join(this.#folder, 'data'),
      'token-file': join(this.#folder, 'tokens'),
      'max-event-bytes': MAX_EVENT_BYTES,
      'queue-bytes': 4 * MAX_EVENT_BYTES,
      'shutdown-ms': 100,
      buffer: REPLAY_BUFFER,
    };
    this.#collector = await this.binding.start(settings, portOf(this.address));
    this.url = this.#collector.url;
    this.address = await this.#discover();
  }

  async #discover(): Promise<string> {
    const { name } = this.binding;
    if (name === undefined) return this.url;
    const response = await fetch(`${this.url}/events`, { headers: { connection: 'close' } });
    const address = ownString(own(await response.json(), 'endpoints'), name);
    if (address !== undefined) return address;
    throw new ConformanceError(
      'not-advertised',
      `the discovery document has no endpoint ${name}. In the plugin, call host.advertise('${name}', url)`,
    );
  }
}

function portOf(url: string): number {
  return Number(URL.parse(url)?.port ?? 0);
}
