// Infers the project of a folder that no longer exists, from the projects of other sessions.
import { toRemoteName } from '@aepkit/adapters/kit';
import { expandPath, isInFolder } from '@aepkit/agents/folders';
import { findProject, listWorktrees, readRemotes } from '@aepkit/agents/installation/repository';
import {
  type Checkout,
  guessProject,
  isProjectNamed,
  SHARED_WORKTREES,
} from '@aepkit/model/activity';

const MAX_FOLDERS = 10_000;

/** A deleted folder, and the Git remote that its session reported. */
export interface LostFolder {
  readonly folder: string;
  readonly remote: string | null;
}

/** The projects and worktrees that this machine's sessions have used. */
export class KnownProjects {
  /** Grows with each project or worktree that is added. */
  size = 0;
  readonly #unread = new Set<string>();
  /** Maps each repository to the names of its remotes. */
  readonly #repositories = new Map<string, readonly string[]>();
  /** Maps each worktree, including a main checkout, to its project. */
  readonly #worktrees = new Map<string, string>();

  add(checkout: Checkout): void {
    const project = expandPath(checkout.project);
    const worktree = expandPath(checkout.worktree);
    if (this.size >= MAX_FOLDERS || this.#worktrees.get(worktree) === project) return;
    // A deleted folder is its own project by default, which must not override a real answer.
    if (project === worktree && this.#worktrees.has(worktree)) return;
    this.size += 1;
    this.#worktrees.set(worktree, project);
    if (!this.#repositories.has(project)) this.#unread.add(project);
  }

  /** Returns undefined unless the evidence points to exactly one repository. */
  async infer({ folder, remote }: LostFolder): Promise<Checkout | undefined> {
    await this.#readRepositories();
    for (const [worktree, project] of this.#worktrees) {
      if (worktree !== project && isInFolder(folder, worktree)) return { project, worktree };
    }

    const [worktree = guessProject(folder).worktree, , ...names] =
      SHARED_WORKTREES.exec(folder) ?? [];
    const repos = [...this.#repositories];
    // Some agents report a remote without its host.
    const isSameRemote = (other: string): boolean => `/${other}`.endsWith(`/${remote}`);
    const clones =
      remote === null ? repos : repos.filter(([, remotes]) => remotes.some(isSameRemote));
    const nameMatches = clones.filter(([path]) => names.some((name) => isProjectNamed(path, name)));
    const [only, ...more] = remote === null || clones.length > 1 ? nameMatches : clones;
    return only === undefined || more.length > 0 ? undefined : { project: only[0], worktree };
  }

  /** Runs lazily, since many histories have no deleted folders at all. */
  async #readRepositories(): Promise<void> {
    for (const path of this.#unread) {
      this.#unread.delete(path);
      const { project, gitDir } = await findProject(path);
      if (this.#repositories.has(project)) continue;
      const worktrees = await listWorktrees(project);
      // A bare repository has only worktrees.
      if (gitDir === undefined && worktrees.length === 0) continue;
      const remotes = await readRemotes(project);
      const names = remotes.flatMap((url) => toRemoteName(url) ?? []);
      this.#repositories.set(project, names);
      for (const worktree of worktrees) this.add({ project, worktree });
    }
  }
}
