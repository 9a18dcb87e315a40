import { findHeadFile, readBranch } from './git-branch.js';

/** Time between two looks while the agent makes no hook calls, in milliseconds. */
const IDLE_LOOK_MS = 10_000;

/** Follows the Git branch of a live session. No hook reports that it has changed. */
export class LiveBranch {
  #branch: string | undefined;
  #lookedAt = -Infinity;

  /** Makes the next look read the files: the agent may have changed branch or folder. */
  hookCalled(): void {
    this.#lookedAt = -Infinity;
  }

  /** Returns the branch if it differs from that of the last look. Never rejects. */
  async findChange(folder: string | undefined): Promise<string | undefined> {
    if (folder === undefined || performance.now() - this.#lookedAt < IDLE_LOOK_MS) return undefined;
    this.#lookedAt = performance.now();

    const headFile = await findHeadFile(folder);
    const branch = headFile === undefined ? undefined : await readBranch(headFile);
    if (branch === this.#branch) return undefined;
    this.#branch = branch;
    return branch;
  }
}
