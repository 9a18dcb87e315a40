// Unlike `realpath`, this follows a link whose target doesn't exist yet, as a write would.
import { lstat, readlink } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, parse, sep } from 'node:path';

import { errorCode } from '@aepkit/utils/files';

/** The same limits as Linux. */
const MAX_LINKS = 40;
const MAX_NAME_BYTES = 255;
/** Total length of the paths that one call may visit. This limits both time and memory. */
const MAX_CHARS = 3_000_000;
const MIN_STEP_CHARS = 60;
const SEPARATOR = sep === '/' ? '/' : /[\\/]/;
/** `/proc/self` would be this process, and Windows sends credentials to a share that it visits. */
const NOT_FOLLOWED = /^(?:\/proc\/|\\\\)/;

export interface Destination {
  readonly path: string;
  /** The symlinks that were followed. */
  readonly links: readonly string[];
}

/** Resolves one tool call's paths, reading each link only once. */
export class LinkResolver {
  readonly #targets = new Map<string, string | undefined>();
  readonly #signal: AbortSignal;
  #chars = 0;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  /**
   * @param base an absolute path without symlinks
   * @throws Error if there's a loop or too many paths, or the signal is aborted
   */
  async resolve(base: string, text: string, links: string[] = []): Promise<Destination> {
    const { root } = parse(text);
    let path = isAbsolute(text) ? root : base;
    for (const name of text.slice(root.length).split(SEPARATOR)) {
      this.#signal.throwIfAborted();
      this.#chars += Math.max(MIN_STEP_CHARS, path.length + name.length);
      if (this.#chars > MAX_CHARS || links.length > MAX_LINKS) {
        throw new Error('path resolution limit exceeded');
      }
      const next = join(path, name);
      const target = await this.#read(next);
      if (target !== undefined) links.push(next);
      path = target === undefined ? next : (await this.resolve(path, target, links)).path;
    }
    return { path, links };
  }

  async #read(path: string): Promise<string | undefined> {
    if (!this.#targets.has(path) && !NOT_FOLLOWED.test(path)) {
      this.#targets.set(path, await readTarget(path));
    }
    const target = this.#targets.get(path);
    // A name that isn't UTF-8 can't be looked up, and could be another link.
    if (target?.includes('\uFFFD') === true) throw new Error('unreadable link');
    return target;
  }
}

async function readTarget(path: string): Promise<string | undefined> {
  try {
    return await readlink(path);
  } catch (error) {
    // Short links can lead into a folder so deep that we can't see the next link.
    const isTooDeep =
      errorCode(error) === 'ENAMETOOLONG' && Buffer.byteLength(basename(path)) <= MAX_NAME_BYTES;
    if (isTooDeep && (await lstat(dirname(path)).catch(() => undefined))) throw error;
    return undefined;
  }
}
