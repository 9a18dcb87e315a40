// Unlike `realpath`, this follows a link whose target doesn't exist yet, as a write would.
import { lstat, readlink, statfs } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, parse, sep } from 'node:path';

import { errorCode } from '@aepkit/utils/files';

/** The same limits as Linux. */
const MAX_LINKS = 40;
const MAX_NAME_BYTES = 255;
/** Total length of the paths that one call may visit. This limits both time and memory. */
const MAX_CHARS = 3_000_000;
const MIN_STEP_CHARS = 60;
const SEPARATOR = sep === '/' ? '/' : /[\\/]/;
/**
 * These names stand for a process's files or an inode, so we'd end up somewhere other than the
 * agent. And Windows sends credentials to a share that it visits.
 */
const NOT_FOLLOWED = /^(?:\/(?:proc|dev\/fd|\.vol)\/|\\\\)/i;
/** The file system type of `/proc`, which a container may also mount elsewhere. */
const PROC_SUPER_MAGIC = 0x9fa0;
/** The errors of `readlink` that prove that there's no link. */
const NO_LINK: ReadonlySet<unknown> = new Set(['EINVAL', 'ENOENT', 'ENOTDIR']);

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
   * @throws Error unless every step could be followed, or if the signal is aborted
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
    if (!this.#targets.has(path)) this.#targets.set(path, await readTarget(path));
    return this.#targets.get(path);
  }
}

/**
 * Returns a link's target, or undefined if the path certainly isn't a link. In any doubt it throws,
 * because a `..` after an unseen link would make us report the wrong place.
 */
async function readTarget(path: string): Promise<string | undefined> {
  if (NOT_FOLLOWED.test(path)) throw new Error("this path isn't followed");
  const target = await readlink(path).catch(async (error: unknown) => {
    if (await provesNoLink(error, path)) return undefined;
    throw error;
  });
  if (target === undefined) return undefined;
  // A name that isn't UTF-8 can't be looked up, and could be another link.
  if (target.includes('\uFFFD') || (await statfs(dirname(path))).type === PROC_SUPER_MAGIC) {
    throw new Error("this link isn't followed");
  }
  return target;
}

async function provesNoLink(error: unknown, path: string): Promise<boolean> {
  if (errorCode(error) !== 'ENAMETOOLONG') return NO_LINK.has(errorCode(error));
  // Short links can lead into a folder so deep that we can't see the next link.
  if (Buffer.byteLength(basename(path)) > MAX_NAME_BYTES) return true;
  return (await lstat(dirname(path)).catch(() => undefined)) === undefined;
}
