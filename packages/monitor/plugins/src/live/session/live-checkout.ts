import { isAbsolute } from 'node:path';

import { findProject, readBranch } from '@aepkit/agents/installation/repository';

/** Applies while the agent makes no hook calls. */
const IDLE_POLL_INTERVAL_MS = 10_000;

interface CheckoutChange {
  readonly hasMoved?: boolean;
  readonly branch?: string | undefined;
}

/** Polls a live session's worktree and branch, since no hook reports when they change. */
export class LiveCheckout {
  #worktree: string | undefined;
  #branch: string | undefined;
  #polledAt = -Infinity;

  /** Forces the next poll to read the disk, as the agent may have changed branch or folder. */
  hookCalled(): void {
    this.#polledAt = -Infinity;
  }

  /** Never rejects. */
  async findChange(folder = ''): Promise<CheckoutChange> {
    const isDue = performance.now() - this.#polledAt >= IDLE_POLL_INTERVAL_MS;
    if (!isDue || !isAbsolute(folder)) return {};
    this.#polledAt = performance.now();

    const { exists, worktree, gitDir } = await findProject(folder);
    // For a deleted worktree, we'd otherwise report the enclosing repository's branch.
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
