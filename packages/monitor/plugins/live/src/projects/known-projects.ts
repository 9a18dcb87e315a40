// Infers the project of a folder that no longer exists, from the projects of other sessions.
import { type Checkout, guessProject, isProjectNamed } from '@aepkit/activity';
import { toRemoteName } from '@aepkit/adapter-kit';
import { expandPath, isInFolder } from '@aepkit/config/folders';
import { findProject, listWorktrees, readRemotes } from '@aepkit/installation/repository';

const MAX_FOLDERS = 10_000;

/**
 * Where agents keep the worktrees of all repositories, such as `~/.codex/worktrees/1a2b/shop` and
 * `~/.cursor/worktrees/shop/1a2b`. One of the two folders is named after the repository.
 */
const SHARED_WORKTREES =
  /^.*[\\/](?:(?:\.\w+-)?worktrees?|conductor[\\/]workspaces)[\\/]([^\\/]+)[\\/]([^\\/]+)/;

/** What a session says about a folder that is gone. */
export interface LostFolder {
  readonly folder: string;
  readonly remote: string | null;
}

/** The projects and worktrees that sessions of this machine have used. */
export class KnownProjects {
  /** Grows with each project or worktree that is added. */
  size = 0;
  readonly #unread = new Set<string>();
  /** Each project that is a repository, with the names of its remotes. */
  readonly #repositories = new Map<string, readonly string[]>();
  /** The project of each worktree. A main checkout has an entry too. */
  readonly #worktrees = new Map<string, string>();

  add(checkout: Checkout): void {
    const project = expandPath(checkout.project);
    const worktree = expandPath(checkout.worktree);
    if (this.size >= MAX_FOLDERS || this.#worktrees.get(worktree) === project) return;
    // A lost folder counts as its own project until we know better.
    if (project === worktree && this.#worktrees.has(worktree)) return;
    this.size += 1;
    this.#worktrees.set(worktree, project);
    if (!this.#repositories.has(project)) this.#unread.add(project);
  }

  /** Returns undefined if nothing points to one particular repository. */
  async infer({ folder, remote }: LostFolder): Promise<Checkout | undefined> {
    await this.#readRepositories();
    for (const [worktree, project] of this.#worktrees) {
      if (worktree !== project && isInFolder(folder, worktree)) return { project, worktree };
    }

    const [worktree = guessProject(folder).worktree, ...names] =
      SHARED_WORKTREES.exec(folder) ?? [];
    const all = [...this.#repositories];
    // Some agents report a remote without its host.
    const isSame = (other: string): boolean => `/${other}`.endsWith(`/${remote}`);
    const clones = remote === null ? all : all.filter(([, remotes]) => remotes.some(isSame));
    const named = clones.filter(([path]) => names.some((name) => isProjectNamed(path, name)));
    const [only, ...more] = remote === null || clones.length > 1 ? named : clones;
    return only === undefined || more.length > 0 ? undefined : { project: only[0], worktree };
  }

  /** Reads the disk only once a folder is missing, which many histories never need. */
  async #readRepositories(): Promise<void> {
    for (const path of this.#unread) {
      this.#unread.delete(path);
      const { project, gitDir } = await findProject(path);
      if (this.#repositories.has(project)) continue;
      const worktrees = await listWorktrees(project);
      // A bare repository has only worktrees.
      if (gitDir === undefined && worktrees.length === 0) continue;
      const remotes = await readRemotes(project);
      this.#repositories.set(
        project,
        remotes.flatMap((url) => toRemoteName(url) ?? []),
      );
      for (const worktree of worktrees) this.add({ project, worktree });
    }
  }
}
