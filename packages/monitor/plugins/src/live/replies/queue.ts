// Tracks a session's latest reply, from the click to the turn that it starts.
//
// Entries are immutable, and `#replace` is a compare-and-swap. When two operations race, such as
// sending and withdrawing, exactly one of them wins.
import { isDeepStrictEqual } from 'node:util';

import { CONFIRM_WITHIN_MS } from '@aepkit/model/activity';
import type { Reply, ReplyState } from '@aepkit/model/api';
import { type Logger, RouteError } from '@aepkit/plugin';
import { backgroundTimers, delay } from '@aepkit/utils';

import type { SessionPart } from '../session/part.js';
import { type SessionName, toSessionKey } from '../shared/session-name.js';
import type { Channel } from './channels.js';
import { describeObstacle, type ObstacleCode } from './obstacles.js';
import type { SessionState } from './sessions.js';
import { checkText, isSamePrompt } from './text.js';

const POLL_INTERVAL_MS = 250;
/** How long a terminal or plugin gets to become ready after a turn or a restart. */
const READY_TIMEOUT_MS = 10_000;

/** The caller who wrote a reply. */
interface Author {
  readonly name: string;
  readonly tokenId?: string | undefined;
}

export interface Entry extends SessionName, Omit<Reply, 'obstacle'> {
  readonly sessionId: number;
  /** Everyone who wrote part of the text. */
  readonly authors: readonly Author[];
  /** The number of the turn that it follows. */
  readonly turn: number;
  /** Whether that turn was still open when the reply was written. */
  readonly awaitsTurn: boolean;
  /** When the entry last changed, in milliseconds since 1970. */
  readonly since: number;
  readonly obstacle?: ObstacleCode | undefined;
  /** When the agent was first found idle but unreachable. */
  readonly blockedAt?: number | undefined;
}

/** A new reply, along with the state of the session that its author saw. */
export interface NewReply extends Pick<Entry, 'id' | 'turn'> {
  readonly text: string;
  readonly author: Author;
  /** The id of the previous reply. */
  readonly after: string | null;
}

export interface QueueDeps {
  readonly isOn: () => boolean;
  /** Returns whether an earlier caller still has the right to reply. */
  readonly mayReply: (author: Author) => boolean;
  readonly readSession: (sessionId: number) => Promise<SessionState | undefined>;
  readonly findChannel: (session: SessionState) => Promise<Channel | ObstacleCode>;
  /** Returns a prompt as the history would store it, or undefined if no text is stored. */
  readonly lowerPrompt: (text: string) => string | undefined;
  /** Writes the `saved` entry of every queue to the file. */
  readonly save: () => Promise<void>;
  readonly logger: Logger;
}

/** Holds a session's reply until the agent is ready for a prompt, and sends it at most once. */
export class ReplyQueue implements SessionPart {
  readonly #deps: QueueDeps;
  readonly #closing = new AbortController();
  #entry: Entry | undefined;
  /** Polls the session while the reply is on its way. */
  #follower: Promise<void> | undefined;

  constructor(deps: QueueDeps) {
    this.#deps = deps;
  }

  get isBusy(): boolean {
    return this.#entry?.state === 'queued' || this.#entry?.state === 'sending';
  }

  /** The text is only saved while it's needed, and only if the capture level allows all of it. */
  get saved(): Entry | undefined {
    const entry = this.#entry;
    if (entry === undefined) return undefined;
    return this.isBusy && this.#lower(entry) === entry.text ? entry : { ...entry, text: null };
  }

  /** Restores the entry from before a restart. Nothing is sent until `recover`. */
  load(entry: Entry): void {
    const isLost = entry.state === 'queued' && entry.text === null;
    this.#entry = { ...entry, ...(isLost ? notSent('restarted') : { blockedAt: undefined }) };
  }

  recover(): void {
    if (this.isBusy) this.#follow();
  }

  /** Returns the latest reply, and how a new one would be delivered. */
  async read(session: SessionState): Promise<ReplyState> {
    this.#confirm(session);
    const channel = await this.#findChannel(session);
    const entry = this.#entry;
    const base = { turn: session.turn, latest: entry ? toReply(entry, session) : null };
    if (typeof channel === 'string') {
      return { ...base, channel: null, obstacle: describeObstacle(channel, session) };
    }
    const ifIdle = channel.isSlow === true ? 'soon' : 'now';
    const when = session.isWorking ? 'after-turn' : ifIdle;
    return { ...base, channel: { when }, obstacle: null };
  }

  /**
   * Queues a reply, or appends it to the one that's already queued.
   * @throws {@link RouteError} `invalid-reply`, `changed`, or an obstacle's code
   */
  async add(session: SessionState, reply: NewReply): Promise<Reply> {
    const channel = await this.#findChannel(session);
    const latest = this.#entry;
    if (latest?.id === reply.id) return toReply(latest, session);

    if ((latest?.id ?? null) !== reply.after) throw conflictError('another reply came first');
    if (typeof channel === 'string') {
      throw new RouteError(409, channel, describeObstacle(channel, session).message);
    }
    if (session.turn !== reply.turn) throw conflictError('another turn has started');

    const queued = latest?.state === 'queued' ? latest : undefined;
    const entry: Entry = {
      sessionId: session.sessionId,
      ...session.name,
      authors: addAuthor(queued, reply.author),
      id: reply.id,
      text: checkText(reply.text, { queued: queued?.text, commands: channel.commands }),
      turn: reply.turn,
      awaitsTurn: session.isWorking || queued?.awaitsTurn === true,
      state: 'queued',
      since: Date.now(),
    };
    this.#entry = entry;
    this.#follow();
    await this.#trySave();
    return toReply(entry, session);
  }

  /**
   * Cancels a reply, and returns its text.
   * @throws {@link RouteError} `changed` if it has been sent or replaced.
   */
  async withdraw(id: string): Promise<string | null> {
    const entry = this.#entry;
    if (entry?.id !== id) throw conflictError('a newer reply has replaced it');
    if (!['queued', 'not-sent', 'taken-back'].includes(entry.state)) {
      throw new RouteError(409, 'changed', 'too late: this reply has already been sent');
    }
    this.#replace(entry, { state: 'taken-back', text: null });
    await this.#deps.save();
    return entry.text;
  }

  /** Waits for a send in flight. Never rejects. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#follower;
    if (this.#entry !== undefined) await this.#trySave();
  }

  async #findChannel(session: SessionState): Promise<Channel | ObstacleCode> {
    const obstacle = this.#findObstacle(session);
    if (obstacle !== undefined) return obstacle;
    const channel = await this.#deps.findChannel(session);
    // Check this last, since sending may have started in the meantime.
    return this.#entry?.state === 'sending' ? 'sending' : channel;
  }

  #findObstacle({ obstacle }: SessionState): ObstacleCode | undefined {
    const isPersistent = obstacle !== undefined && obstacle !== 'asks-you';
    return isPersistent || this.#deps.isOn() ? obstacle : 'replies-off';
  }

  #follow(): void {
    const { signal } = this.#closing;
    const follow = async (): Promise<void> => {
      do {
        await this.#poll().catch((error: unknown) => {
          this.#deps.logger.debug({ err: error }, 'cannot poll a session with a pending reply');
        });
      } while ((await delay(backgroundTimers, POLL_INTERVAL_MS, signal)) && this.isBusy);
      this.#follower = undefined;
    };
    this.#follower ??= follow();
  }

  async #poll(): Promise<void> {
    const entry = this.#entry;
    const session = entry && (await this.#deps.readSession(entry.sessionId));
    // If another reply arrived in the meantime, this snapshot of the session is too old for it.
    if (entry === undefined || entry !== this.#entry || this.#closing.signal.aborted) return;

    // After the history is restored from a backup, the id may belong to a different session.
    if (session === undefined || toSessionKey(session.name) !== toSessionKey(entry)) {
      this.#entry = undefined;
    } else if (entry.state === 'queued') await this.#sendIfDue(entry, session);
    else this.#confirm(session);
    if (this.#entry !== entry) await this.#trySave();
  }

  async #sendIfDue(entry: Entry, session: SessionState): Promise<void> {
    if (!entry.authors.every((author) => this.#deps.mayReply(author))) {
      // The text may come from a stolen device, so don't return it to anyone else's reply box.
      return void this.#replace(entry, { ...notSent('revoked'), text: null });
    }
    const obstacle = this.#findObstacle(session) ?? findTurnObstacle(entry, session);
    if (obstacle === 'asks-you' || (obstacle === undefined && session.isWorking)) return;
    if (obstacle !== undefined) return void this.#replace(entry, notSent(obstacle));

    const channel = await this.#deps.findChannel(session);
    if (typeof channel !== 'string') await this.#send(entry, channel);
    else if (entry.blockedAt === undefined) this.#replace(entry, { blockedAt: Date.now() });
    else if (Date.now() - entry.blockedAt > READY_TIMEOUT_MS) {
      this.#replace(entry, notSent(channel));
    }
  }

  async #send(queued: Entry, channel: Channel): Promise<void> {
    const entry = this.#replace(queued, { state: 'sending' });
    if (entry === undefined) return;
    try {
      // Save first, or a restarted monitor could send the reply again.
      const mayBeSent = (await this.#trySave()) && (await channel.send(entry.text ?? ''));
      this.#replace(entry, mayBeSent ? {} : notSent('not-taken'));
    } catch (error) {
      this.#deps.logger.warn({ err: error }, 'a reply may not have reached its agent');
      this.#replace(entry, { state: 'unconfirmed' });
    }
  }

  /** The only proof of delivery is a turn that starts with the reply. */
  #confirm(session: SessionState): void {
    const entry = this.#entry;
    if (entry?.state !== 'sending' && entry?.state !== 'unconfirmed') return;
    const newTurns = session.recentTurns.filter(({ number }) => number > entry.turn);
    if (newTurns.some(({ prompt }) => isSamePrompt(prompt, this.#lower(entry)))) {
      this.#replace(entry, { state: 'arrived', text: null });
      void this.#trySave();
    } else if (entry.state === 'sending' && Date.now() - entry.since > CONFIRM_WITHIN_MS) {
      this.#replace(entry, { state: 'unconfirmed' });
    }
  }

  /** Returns the new entry, or undefined if the old one has been replaced already. */
  #replace(entry: Entry, changes: Partial<Entry>): Entry | undefined {
    if (this.#entry !== entry) return undefined;
    this.#entry = { ...entry, ...changes, since: Date.now() };
    return this.#entry;
  }

  #lower({ text }: Entry): string | undefined {
    return text === null ? undefined : this.#deps.lowerPrompt(text);
  }

  async #trySave(): Promise<boolean> {
    try {
      await this.#deps.save();
      return true;
    } catch (error) {
      this.#deps.logger.error({ err: error }, 'cannot save the replies, so none is sent');
      return false;
    }
  }
}

/** A reply is written for a specific turn, on the assumption that the turn finishes normally. */
function findTurnObstacle(entry: Entry, session: SessionState): ObstacleCode | undefined {
  if (session.turn !== entry.turn) return 'overtaken';
  const outcome = session.recentTurns.at(-1)?.outcome ?? 'finished';
  const isBroken = outcome !== 'working' && (outcome !== 'finished' || session.wasStopped);
  return entry.awaitsTurn && isBroken ? 'turn-ended' : undefined;
}

function addAuthor(queued: Entry | undefined, author: Author): readonly Author[] {
  const others = queued?.authors.filter((other) => !isDeepStrictEqual(other, author)) ?? [];
  return [...others, author];
}

function notSent(obstacle: ObstacleCode): Partial<Entry> {
  return { state: 'not-sent', obstacle };
}

function conflictError(reason: string): RouteError {
  return new RouteError(409, 'changed', `nothing was changed: ${reason}. Check the session again`);
}

function toReply({ id, text, state, obstacle }: Entry, session: SessionState): Reply {
  const isExplained = state === 'not-sent' && obstacle !== undefined;
  return { id, text, state, obstacle: isExplained ? describeObstacle(obstacle, session) : null };
}
