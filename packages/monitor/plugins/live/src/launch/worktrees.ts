import { hash } from 'node:crypto';

import { OWNER } from '@aepkit/access';
import { sourceUri } from '@aepkit/envelope';
import type { HistoryReader, SessionSummary } from '@aepkit/history';
import type { FoundProject } from '@aepkit/installation/repository';
import { backgroundTimers, coalesced, within } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import { localHost } from '../shared/summaries.js';
import { checkFolder, firstFolder } from './folders.js';

const MAX_SESSIONS = 200_000;
const MAX_CANDIDATES = 300;
/** A network drive can hang. */
const DISK_TIMEOUT_MS = 3000;

/** Where a session began, and the checkout that it last worked in. */
interface SessionFolders {
  readonly first: string | null;
  readonly latest: string | null;
  readonly lastAt: number;
}

/** A checkout in which an agent may be started. Callers only ever name its `id`. */
export interface Worktree extends FoundProject {
  readonly id: string;
}

/**
 * Returns whether this machine's hooks or transcripts reported a session. Emitters, tokens, traces
 * and imported files have other senders, and a restored history can be from another machine.
 */
export function isLocal({ sender, source, agent, session }: SessionSummary): boolean {
  const host = localHost();
  return sender === OWNER && source === sourceUri({ host, agent, session });
}

/** The checkouts that this machine's sessions have used. Every call rechecks the disk. */
export class Worktrees {
  readonly #history: HistoryReader;
  readonly #data: string;
  /** By session id. */
  readonly #folders = new Map<number, SessionFolders>();
  readonly #catchUp = coalesced(() => this.#readChanges());
  #revision = 0;

  constructor(history: HistoryReader, data: string) {
    this.#history = history;
    this.#data = data;
  }

  /** Returns the most recently used first. */
  async list(): Promise<Worktree[]> {
    await this.#catchUp();
    const latestFirst = [...this.#folders.values()].sort((a, b) => b.lastAt - a.lastAt);
    const distinct = new Map(
      latestFirst.map((folders) => [`${folders.first}\0${folders.latest}`, folders]),
    );
    const candidates = [...distinct.values()].slice(0, MAX_CANDIDATES);
    const worktrees = await Promise.all(candidates.map((folders) => this.#resolve(folders)));
    return [...new Map(worktrees.flat().map((worktree) => [worktree.id, worktree])).values()];
  }

  /** Returns the checkout that a session last worked in. */
  async ofSession(summary: SessionSummary): Promise<Worktree | undefined> {
    const folders = toSessionFolders(summary);
    return folders && (await this.#resolve(folders))[0];
  }

  /** Returns the latest checkout, if it belongs to the same project, and the first one. */
  async #resolve({ first, latest }: SessionFolders): Promise<Worktree[]> {
    const checks = Promise.all([checkFolder(this.#data, first), checkFolder(this.#data, latest)]);
    const [start, moved] = (await within(backgroundTimers, DISK_TIMEOUT_MS, checks)) ?? [];
    if (start === undefined) return [];
    const checkouts = moved?.project === start.project ? [moved, start] : [start];
    return checkouts.map((each) => ({ ...each, id: hash('sha256', each.worktree).slice(0, 16) }));
  }

  async #readChanges(): Promise<void> {
    const slices = new Slices();
    const end = this.#history.revision();
    while (this.#revision < end) {
      const { sessions, deleted, revision } = await this.#history.changes(this.#revision);
      for (const sessionId of deleted) this.#folders.delete(sessionId);
      for (const summary of sessions) {
        const folders = toSessionFolders(summary);
        this.#folders.delete(summary.sessionId);
        if (folders && this.#folders.size < MAX_SESSIONS) {
          this.#folders.set(summary.sessionId, folders);
        }
      }
      if (revision === this.#revision) break;
      this.#revision = revision;
      await slices.next();
    }
  }
}

function toSessionFolders(summary: SessionSummary): SessionFolders | undefined {
  const { activity } = summary;
  if (activity === undefined || !isLocal(summary)) return undefined;
  return { first: firstFolder(activity), latest: activity.worktree, lastAt: activity.lastAt };
}
