// Remembers what the user has started at the machine, since a remote start may only repeat that.
// Paths and rules are stored as digests.
import { join, relative } from 'node:path';

import { type Data, standardSchema } from '@aepkit/api/server';
import { isInFolder } from '@aepkit/config/folders';
import type { FoundProject } from '@aepkit/installation/repository';
import type { State, StateDefinition } from '@aepkit/plugin';
import { serial } from '@aepkit/utils';
import * as Type from 'typebox';

import { digest } from '../shared/digest.js';
import type { ProjectLocation, Setting } from './project-settings.js';

const MAX_ENTRIES = 500;

const START = Type.Object({
  agent: Type.String(),
  session: Type.String(),
  /** A digest of the checkout, or empty if new sessions there shouldn't copy this start. */
  place: Type.String(),
  /** One of the agent's `limitingFlags`, or empty. */
  flag: Type.String(),
});
type Start = Data<typeof START>;

/** All three are ordered oldest first. */
const SAVED = Type.Object({
  starts: Type.Array(START),
  /** By agent and folder, and then by path. */
  settings: Type.Record(Type.String(), Type.Record(Type.String(), Type.String())),
  /** By file. */
  rules: Type.Record(Type.String(), Type.Array(Type.String())),
});
type Saved = Data<typeof SAVED>;

export const LOCAL_STARTS: StateDefinition<Saved> = {
  name: 'launch-local-starts',
  schema: standardSchema(SAVED),
  ifLost: 'To start an agent from the page again, first use it in that project at your computer.',
};

export class LocalStarts {
  /** Serializes the tasks that update this state. */
  readonly enqueue: ReturnType<typeof serial> = serial();
  readonly #state: State<Saved>;

  constructor(state: State<Saved>) {
    this.#state = state;
  }

  get #saved(): Saved {
    return this.#state.value ?? { starts: [], settings: {}, rules: {} };
  }

  /** Waits for the updates that are queued so far. */
  settled(): Promise<void> {
    return this.enqueue(() => Promise.resolve());
  }

  /**
   * Returns the start of `session`, if given. Otherwise returns the starts in the worktree,
   * followed by those in its main checkout, newest first.
   */
  find(agent: string, { worktree, project }: FoundProject, session: string | undefined): Start[] {
    const starts = this.#saved.starts.filter((each) => each.agent === agent).reverse();
    if (session !== undefined) return starts.filter((each) => each.session === session);
    const checkoutDigests = [...new Set([digest(worktree), digest(project)])];
    return checkoutDigests.flatMap((place) => starts.filter((each) => each.place === place));
  }

  recordStart(start: Omit<Start, 'place'>, worktree: string | undefined): Promise<void> {
    const others = this.#saved.starts.filter(({ session }) => session !== start.session);
    const starts = [...others, { ...start, place: worktree === undefined ? '' : digest(worktree) }];
    return this.#state.save({ ...this.#saved, starts: starts.slice(-MAX_ENTRIES) });
  }

  recordSettings(agent: string, folder: string, files: readonly Setting[]): Promise<void> {
    const digests = Object.fromEntries(
      files.map((each) => [digest(each.path), each.digest ?? '?']),
    );
    const settings = withEntry(this.#saved.settings, digest(agent, folder), digests);
    let { rules } = this.#saved;
    for (const { path, rules: saved } of files) {
      if (saved !== undefined) rules = withRules(rules, path, saved);
    }
    return this.#state.save({ ...this.#saved, settings, rules });
  }

  approveRules({ path, rules: present = [] }: Setting, added: readonly string[]): Promise<void> {
    const accepted = present.filter((rule) => added.includes(rule) || this.#hasRule(path, rule));
    const rules = withRules(this.#saved.rules, path, accepted);
    return this.#state.save({ ...this.#saved, rules });
  }

  /**
   * Returns a setting that's new, changed or gone since the last start in a folder. A worktree in
   * which the agent never ran is compared with the main checkout.
   */
  findChange(
    agent: string,
    location: ProjectLocation,
    files: readonly Setting[],
  ): Setting | undefined {
    const { project, worktree, folder } = location;
    const { settings } = this.#saved;
    const folderDigests = settings[digest(agent, folder)];
    const toSavedPath = (path: string): string =>
      folderDigests === undefined && isInFolder(path, worktree)
        ? join(project, relative(worktree, path))
        : path;
    const approved = settings[digest(agent, toSavedPath(folder))] ?? {};

    return files.find(({ path, digest: currentDigest, rules }) => {
      const savedPath = toSavedPath(path);
      const isAccepted = (rule: string) =>
        this.#hasRule(path, rule) || this.#hasRule(savedPath, rule);
      if (rules?.every(isAccepted) === false) return true;
      // The file with the rules isn't checked in, so a new worktree lacks it.
      if (rules !== undefined && currentDigest === '' && savedPath !== path) return false;
      return currentDigest !== (approved[digest(savedPath)] ?? '');
    });
  }

  #hasRule(file: string, rule: string): boolean {
    return this.#saved.rules[digest(file)]?.includes(digest(rule)) === true;
  }
}

function withRules(table: Saved['rules'], file: string, rules: readonly string[]) {
  const digests = rules.map((rule) => digest(rule));
  return withEntry(table, digest(file), digests);
}

/** Returns a copy with `key` as its newest entry, evicting the oldest if it's full. */
function withEntry<T>(
  table: Readonly<Record<string, T>>,
  key: string,
  value: NoInfer<T>,
): Record<string, T> {
  const others = Object.entries(table).filter(([each]) => each !== key);
  return { ...Object.fromEntries(others.slice(1 - MAX_ENTRIES)), [key]: value };
}
