import { dirname } from 'node:path';

import type { Transcript } from '@aepkit/agents/transcripts';

import { digestSession, type Outline } from './imported-files.js';

/** The files whose outline is stored, and whose calls are not. */
export class PendingCalls {
  readonly #outlines = new Map<Transcript, Outline>();
  /** By the digest of a session. */
  readonly #files = new Map<string, Set<Transcript>>();

  add(file: Transcript, outline: Outline): void {
    this.#outlines.set(file, outline);
    for (const session of outline.sessions) {
      this.#files.set(session, (this.#files.get(session) ?? new Set<Transcript>()).add(file));
    }
  }

  /** Returns the digests of the file's sessions. */
  delete(file: Transcript): readonly string[] {
    const sessions = this.#outlines.get(file)?.sessions ?? [];
    for (const session of sessions) this.#files.get(session)?.delete(file);
    this.#outlines.delete(file);
    return sessions;
  }

  has(file: Transcript): boolean {
    return this.#outlines.has(file);
  }

  /**
   * Returns the files to read for a session, in order. A turn that was copied into the session
   * belongs to the file that came first, so that file has to add the turn's calls, too.
   */
  findFiles(session: string): Transcript[] {
    const own = [...(this.#files.get(digestSession(session)) ?? [])];
    const copies = own.filter((file) => this.#outlines.get(file)?.hasCopies);
    const originals = copies.flatMap((copy) =>
      [...this.#outlines.keys()].filter(
        (file) => dirname(file.path) === dirname(copy.path) && this.compare(file, copy) < 0,
      ),
    );
    return [...new Set([...own, ...originals])].sort((a, b) => this.compare(a, b));
  }

  /** Returns whether the session with a digest still lacks the calls of one of its own files. */
  isPending(digest: string): boolean {
    return (this.#files.get(digest)?.size ?? 0) > 0;
  }

  /** Sorts files in the order of their outlines. Those without one come first. */
  compare(a: Transcript, b: Transcript): number {
    return (this.#outlines.get(a)?.order ?? -1) - (this.#outlines.get(b)?.order ?? -1);
  }
}
