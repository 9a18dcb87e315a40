// Unlike `realpath`, this follows a link whose target doesn't exist yet, as a write would.
import { readlink } from 'node:fs/promises';
import { isAbsolute, join, parse, sep } from 'node:path';

/** As on Linux. */
const MAX_LINKS = 40;
const MAX_STEPS = 100_000;
const SEPARATOR = sep === '/' ? '/' : /[\\/]/;
/** `/proc/self` would be this process, and Windows sends credentials to a share that it visits. */
const NOT_FOLLOWED = /^(?:\/proc\/|\\\\)/;

/** Where a path ends up. */
export interface Destination {
  readonly path: string;
  /** The links on the way. */
  readonly links: readonly string[];
}

/** Resolves the paths of one tool call, and reads each link only once. */
export class LinkResolver {
  readonly #targets = new Map<string, string | undefined>();
  readonly #signal: AbortSignal;
  #steps = 0;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  /**
   * @param base an absolute path without links
   * @throws for a loop, too many paths, or once the signal is aborted
   */
  async resolve(base: string, text: string, links: string[] = []): Promise<Destination> {
    const { root } = parse(text);
    let path = isAbsolute(text) ? root : base;
    for (const name of text.slice(root.length).split(SEPARATOR)) {
      this.#signal.throwIfAborted();
      this.#steps += 1;
      if (this.#steps > MAX_STEPS || links.length > MAX_LINKS) throw new Error('too many steps');
      const next = join(path, name);
      const target = await this.#read(next);
      if (target !== undefined) links.push(next);
      path = target === undefined ? next : (await this.resolve(path, target, links)).path;
    }
    return { path, links };
  }

  async #read(path: string): Promise<string | undefined> {
    if (!this.#targets.has(path) && !NOT_FOLLOWED.test(path)) {
      this.#targets.set(path, await readlink(path).catch(() => undefined));
    }
    const target = this.#targets.get(path);
    // A name that isn't UTF-8 can't be looked up, and could be another link.
    if (target?.includes('\uFFFD') === true) throw new Error('unreadable link');
    return target;
  }
}
