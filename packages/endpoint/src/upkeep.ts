import type { EndpointValues } from '@aepkit/config';

import { type EndpointAccess, parseTokens, readTokenFile } from './endpoint-access.js';
import type { EndpointLog } from './endpoint-log.js';
import { reason } from './errors.js';
import type { Watermarks } from './limits.js';
import type { Listening } from './listen.js';
import { loadTls, type TlsPair } from './tls.js';

const UPKEEP_MS = 1000;

/** Options of {@link Upkeep}. */
export interface UpkeepOptions {
  /** Settings in force. */
  readonly values: EndpointValues;
  readonly tokenFile: string | undefined;
  /** Content of that file at the start. */
  readonly tokenText: string;
  readonly tls: TlsPair | undefined;
  readonly access: EndpointAccess;
  readonly watermarks: Watermarks;
  readonly listening: Listening;
  readonly log: EndpointLog;
}

/**
 * Work that an endpoint does once a second: it reads tokens and TLS files, ends requests whose token no longer works, and measures disk and memory.
 *
 * It compares the content of the files. Notifications of the system miss a symbolic link that gets a new target, as with certbot and Kubernetes.
 */
export class Upkeep {
  readonly #options: UpkeepOptions;
  /** A problem lasts for many rounds, and is logged once. */
  readonly #problems = new Map<string, string>();
  readonly #timer: NodeJS.Timeout;
  #tokens: { readonly text: string; readonly token: string | undefined };
  #tls: TlsPair | undefined;
  #last = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(options: UpkeepOptions) {
    this.#options = options;
    this.#tokens = { text: options.tokenText, token: options.values.token };
    this.#tls = options.tls;
    this.#timer = setInterval(() => void this.run(), UPKEEP_MS).unref();
  }

  /** Runs a round after the current one, which may have read the files too early. Never rejects. */
  run(): Promise<void> {
    this.#next ??= this.#last.then(() => {
      this.#next = undefined;
      this.#last = this.#round();
      return this.#last;
    });
    return this.#next;
  }

  /** Returns why files could not be loaded in the last round. */
  problems(): readonly string[] {
    return [...this.#problems.values()];
  }

  close(): void {
    clearInterval(this.#timer);
  }

  async #round(): Promise<void> {
    const { access, listening, watermarks } = this.#options;
    await this.#report('tokens', this.#loadTokens());
    for (const request of listening.requests()) if (access.isRevoked(request)) request.socket.destroy();
    await this.#report('TLS files', this.#loadTls());
    await watermarks.measure();
  }

  async #loadTokens(): Promise<boolean> {
    const { tokenFile, values: { token }, access } = this.#options;
    const text = await readTokenFile(tokenFile, true);
    if (text === this.#tokens.text && token === this.#tokens.token) return false;
    access.setTokens(parseTokens(text, token));
    this.#tokens = { text, token };
    return true;
  }

  async #loadTls(): Promise<boolean> {
    const { values, listening } = this.#options;
    const tls = await loadTls(values['tls-cert'], values['tls-key'], this.#tls);
    if (tls === undefined || tls === this.#tls) return false;
    listening.setTls(tls);
    this.#tls = tls;
    return true;
  }

  async #report(subject: string, hasChanged: Promise<boolean>): Promise<void> {
    const { log } = this.#options;
    try {
      if (await hasChanged) log.info({}, `loaded the new ${subject}`);
      this.#problems.delete(subject);
    } catch (error) {
      const problem = `cannot load the new ${subject}, so the old ones stay in force: ${reason(error)}`;
      if (this.#problems.get(subject) !== problem) log.error({}, problem);
      this.#problems.set(subject, problem);
    }
  }
}
