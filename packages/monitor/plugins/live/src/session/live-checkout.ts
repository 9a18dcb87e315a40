import { isAbsolute } from 'node:path';

import { findProject, readBranch } from '@aepkit/installation/repository';

/** Poll interval while the agent makes no hook calls, in milliseconds. */
const IDLE_POLL_INTERVAL_MS = 10_000;

/** What differs from the last poll. */
interface CheckoutChange {
  readonly hasMoved?: boolean;
  readonly branch?: string | undefined;
}

/** Follows the worktree and the branch of a live session. No hook reports that they've changed. */
export class LiveCheckout {
  #worktree: string | undefined;
  #branch: string | undefined;
  #polledAt = -Infinity;

  /** Makes the next poll read the files: the agent may have changed branch or folder. */
  hookCalled(): void {
    this.#polledAt = -Infinity;
  }

  /** Never rejects. */
  async findChange(folder = ''): Promise<CheckoutChange> {
    const isDue = performance.now() - this.#polledAt >= IDLE_POLL_INTERVAL_MS;
    if (!isDue || !isAbsolute(folder)) return {};
    this.#polledAt = performance.now();

    const { exists, worktree, gitDir } = await findProject(folder);
    // The repository around a deleted worktree is on another branch.
    if (!exists) return {};
    const branch = gitDir === undefined ? undefined : await readBranch(gitDir);
    const change = {
      hasMoved: worktree !== this.#worktree,
      branch: branch === this.#branch ? undefined : branch,
    };
    this.#worktree = worktree;
    this.#branch = branch;
    return change;
  }
}
