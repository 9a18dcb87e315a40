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
const MAX_PLACES = 300;
/** A network drive can hang. */
const DISK_TIMEOUT_MS = 3000;

/** Where a session began, and the checkout that it last worked in. */
interface Place {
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
  readonly #places = new Map<number, Place>();
  readonly #catchUp = coalesced(() => this.#readChanges());
  #revision = 0;

  constructor(history: HistoryReader, data: string) {
    this.#history = history;
    this.#data = data;
  }

  /** Returns the most recently used first. */
  async list(): Promise<Worktree[]> {
    await this.#catchUp();
    const latestFirst = [...this.#places.values()].sort((a, b) => b.lastAt - a.lastAt);
    const distinct = new Map(
      latestFirst.map((place) => [`${place.first}\0${place.latest}`, place]),
    );
    const places = [...distinct.values()].slice(0, MAX_PLACES);
    const found = await Promise.all(places.map((place) => this.#check(place)));
    return [...new Map(found.flat().map((worktree) => [worktree.id, worktree])).values()];
  }

  /** Returns the checkout that a session last worked in. */
  async ofSession(summary: SessionSummary): Promise<Worktree | undefined> {
    const place = toPlace(summary);
    return place && (await this.#check(place))[0];
  }

  /** Returns the latest checkout, if it belongs to the same project, and the first one. */
  async #check({ first, latest }: Place): Promise<Worktree[]> {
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
      for (const sessionId of deleted) this.#places.delete(sessionId);
      for (const summary of sessions) {
        const place = toPlace(summary);
        this.#places.delete(summary.sessionId);
        if (place && this.#places.size < MAX_SESSIONS) this.#places.set(summary.sessionId, place);
      }
      if (revision === this.#revision) break;
      this.#revision = revision;
      await slices.next();
    }
  }
}

function toPlace(summary: SessionSummary): Place | undefined {
  const { activity } = summary;
  if (activity === undefined || !isLocal(summary)) return undefined;
  return { first: firstFolder(activity), latest: activity.worktree, lastAt: activity.lastAt };
}
