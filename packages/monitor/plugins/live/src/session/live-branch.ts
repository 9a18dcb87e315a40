import { findHeadFile, readBranch } from './git-branch.js';

/** Poll interval while the agent makes no hook calls, in milliseconds. */
const IDLE_POLL_INTERVAL_MS = 10_000;

/** Follows the Git branch of a live session. No hook reports that it has changed. */
export class LiveBranch {
  #branch: string | undefined;
  #polledAt = -Infinity;

  /** Makes the next poll read the files: the agent may have changed branch or folder. */
  hookCalled(): void {
    this.#polledAt = -Infinity;
  }

  /** Returns the branch if it differs from that of the last poll. Never rejects. */
  async findChange(folder: string | undefined): Promise<string | undefined> {
    if (folder === undefined || performance.now() - this.#polledAt < IDLE_POLL_INTERVAL_MS) {
      return undefined;
    }
    this.#polledAt = performance.now();

    const headFile = await findHeadFile(folder);
    const branch = headFile === undefined ? undefined : await readBranch(headFile);
    if (branch === this.#branch) return undefined;
    this.#branch = branch;
    return branch;
  }
}
