// The latest reply of each session, from the click to the turn that it starts.
//
// An entry never changes: `#replace` puts a new one in its place, and only if the old one is still
// there. So of two things that happen together, such as sending and taking back, one wins.
import { isDeepStrictEqual } from 'node:util';

import type { CallerId } from '@aepkit/access';
import { CONFIRM_WITHIN_MS } from '@aepkit/activity';
import type { Reply, ReplyState } from '@aepkit/api';
import { type Log, RouteError } from '@aepkit/plugin';
import { backgroundTimers, BoundedMap, coalesced, delay } from '@aepkit/utils';

import type { SessionName } from '../hooks/index.js';
import type { Channel } from './channels.js';
import { describeObstacle, type ObstacleCode } from './obstacles.js';
import type { SessionState } from './sessions.js';
import { checkText, isSamePrompt } from './text.js';

const MAX_SESSIONS = 1000;
/** Poll interval for a session whose reply has not arrived, in milliseconds. */
const POLL_INTERVAL_MS = 250;
/**
 * After a turn or a restart, a terminal or a plugin gets this long to be ready, in milliseconds.
 */
const READY_WITHIN_MS = 10_000;

/** A reply, as the queue and its file have it. */
export interface Entry extends Omit<Reply, 'obstacle'> {
  readonly sessionId: number;
  readonly name: SessionName;
  /** The callers that have written a part of its text. */
  readonly authors: readonly CallerId[];
  /** Number of the turn that it follows. */
  readonly turn: number;
  /** Whether that turn was open when the person wrote it. */
  readonly awaitsTurn: boolean;
  /** Start of its state, in milliseconds since 1970. */
  readonly since: number;
  readonly obstacle?: ObstacleCode | undefined;
  /** Since when the agent is idle, and has no channel for it. */
  readonly blockedAt?: number | undefined;
}

/** A new reply, with what its author has seen of the session. */
export interface NewReply extends Pick<Entry, 'id' | 'kind' | 'turn'> {
  readonly text: string;
  readonly author: CallerId;
  /** Id of the latest reply. */
  readonly after: string | null;
}

/** Dependencies of a {@link ReplyQueue}. */
export interface QueueDeps {
  readonly isOn: () => boolean;
  /** Returns whether an earlier caller still has the right to reply. */
  readonly mayReply: (author: CallerId) => boolean;
  readonly readSession: (sessionId: number) => Promise<SessionState | undefined>;
  readonly findChannel: (
    session: SessionState,
    kind?: Channel['kind'],
  ) => Promise<Channel | ObstacleCode>;
  /** Returns a prompt as the history would store it. Undefined if it would store no text. */
  readonly lowerPrompt: (name: SessionName, text: string) => string | undefined;
  readonly save: (entries: readonly Entry[]) => Promise<void>;
  readonly log: Log;
}

/** Keeps replies until their agents wait for a prompt, and sends each at most once. */
export class ReplyQueue {
  readonly #deps: QueueDeps;
  readonly #entries = new BoundedMap<Entry>(MAX_SESSIONS);
  /** By session id: the task that follows its reply. */
  readonly #followers = new Map<number, Promise<void>>();
  readonly #closing = new AbortController();
  readonly #save = coalesced(() =>
    this.#deps.save([...this.#entries.values()].map((entry) => this.#toSaved(entry))),
  );

  /** @param saved the entries of the previous collector */
  constructor(deps: QueueDeps, saved: readonly Entry[]) {
    this.#deps = deps;
    for (const entry of saved) {
      const isLost = entry.state === 'queued' && entry.text === null;
      const changes = isLost ? notSent('restarted') : { blockedAt: undefined };
      this.#entries.set(String(entry.sessionId), { ...entry, ...changes });
    }
  }

  /** Continues with the replies of the previous collector. */
  start(): void {
    for (const { sessionId } of this.#entries.values()) this.#follow(sessionId);
  }

  /** Returns how a reply would arrive now. Rejects with RouteError `unknown-session`. */
  async read(sessionId: number): Promise<ReplyState> {
    const session = await this.#findSession(sessionId);
    this.#confirm(sessionId, session);
    const channel = await this.#findChannel(sessionId, session);
    const entry = this.#find(sessionId, session);
    const known = { turn: session.turn, latest: entry === undefined ? null : view(entry, session) };
    if (typeof channel === 'string') {
      return { ...known, channel: null, obstacle: describeObstacle(channel, session.title) };
    }
    const ifIdle = channel.isSlow === true ? 'soon' : 'now';
    const when = session.isWorking ? 'after-turn' : ifIdle;
    return { ...known, channel: { kind: channel.kind, when }, obstacle: null };
  }

  /**
   * Queues a reply, or adds it to the queued one. Rejects with RouteError `unknown-session`,
   * `invalid-reply`, `changed`, or the code of an obstacle.
   */
  async add(sessionId: number, reply: NewReply): Promise<Reply> {
    const session = await this.#findSession(sessionId);
    const channel = await this.#findChannel(sessionId, session);
    const latest = this.#find(sessionId, session);
    if (latest?.id === reply.id) return view(latest, session);

    if ((latest?.id ?? null) !== reply.after) throw changed('another reply came first');
    if (typeof channel === 'string') {
      throw new RouteError(409, channel, describeObstacle(channel, session.title).message);
    }
    if (channel.kind !== reply.kind) {
      throw changed(`your reply would now arrive as a ${channel.kind}`);
    }
    if (session.turn !== reply.turn) throw changed('another turn has started');

    const queued = latest?.state === 'queued' ? latest : undefined;
    const entry: Entry = {
      sessionId,
      name: session.name,
      authors: addAuthor(queued, reply.author),
      id: reply.id,
      text: checkText(reply.text, { queued: queued?.text, commands: channel.commands }),
      kind: reply.kind,
      turn: reply.turn,
      awaitsTurn: session.isWorking || queued?.awaitsTurn === true,
      state: 'queued',
      since: Date.now(),
    };
    this.#entries.set(String(sessionId), entry);
    this.#follow(sessionId);
    await this.#trySave();
    return view(entry, session);
  }

  /** Returns the text of a reply that will not be sent now. Rejects with RouteError `changed`. */
  async takeBack(sessionId: number, id: string): Promise<string | null> {
    const entry = this.#entries.get(String(sessionId));
    if (entry?.id !== id) throw changed('another reply has come since');
    if (!['queued', 'not-sent', 'taken-back'].includes(entry.state)) {
      throw new RouteError(409, 'changed', 'too late: this reply is sent already');
    }
    this.#replace(entry, { state: 'taken-back', text: null });
    await this.#save();
    return entry.text;
  }

  /** Drops the reply to a session that was deleted. */
  forget({ agent, session }: SessionName): void {
    for (const { name, sessionId } of [...this.#entries.values()]) {
      if (name.agent === agent && name.session === session) this.#entries.delete(String(sessionId));
    }
  }

  /** Settles when no reply is half sent. Never rejects. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all(this.#followers.values());
    if (this.#entries.size > 0) await this.#trySave();
  }

  async #findSession(sessionId: number): Promise<SessionState> {
    const session = await this.#deps.readSession(sessionId);
    if (session !== undefined) return session;
    throw new RouteError(404, 'unknown-session', 'there is no such session');
  }

  /** After a restore of the history, a session id can belong to another session. */
  #find(sessionId: number, session: SessionState | undefined): Entry | undefined {
    const entry = this.#entries.get(String(sessionId));
    const isSame = entry?.name.session === session?.name.session;
    if (isSame && entry?.name.agent === session?.name.agent) return entry;
    if (this.#entries.delete(String(sessionId))) void this.#trySave();
    return undefined;
  }

  async #findChannel(sessionId: number, session: SessionState): Promise<Channel | ObstacleCode> {
    const obstacle = this.#findObstacle(session);
    if (obstacle !== undefined) return obstacle;
    const entry = this.#find(sessionId, session);
    const channel = await this.#deps.findChannel(
      session,
      entry?.state === 'queued' ? entry.kind : undefined,
    );
    // Only now, since the sending may have started meanwhile.
    return this.#find(sessionId, session)?.state === 'sending' ? 'sending' : channel;
  }

  #findObstacle({ obstacle }: SessionState): ObstacleCode | undefined {
    const lasts = obstacle !== undefined && obstacle !== 'asks-you';
    return lasts || this.#deps.isOn() ? obstacle : 'replies-off';
  }

  #follow(sessionId: number): void {
    if (this.#followers.has(sessionId)) return;
    const { signal } = this.#closing;
    const follow = async (): Promise<void> => {
      do {
        await this.#poll(sessionId).catch((error: unknown) => {
          this.#deps.log.debug({ err: error }, 'cannot look at the session of a reply');
        });
      } while (
        (await delay(backgroundTimers, POLL_INTERVAL_MS, signal)) &&
        this.#isPending(sessionId)
      );
      this.#followers.delete(sessionId);
    };
    this.#followers.set(sessionId, follow());
  }

  #isPending(sessionId: number): boolean {
    const state = this.#entries.get(String(sessionId))?.state;
    return state === 'queued' || state === 'sending';
  }

  async #poll(sessionId: number): Promise<void> {
    const before = this.#entries.get(String(sessionId));
    const session = await this.#deps.readSession(sessionId);
    const entry = this.#find(sessionId, session);
    // A reply that has come meanwhile is newer than this state of the session.
    if (session === undefined || entry === undefined || entry !== before) return;

    if (entry.state === 'queued') await this.#sendIfDue(entry, session);
    else this.#confirm(sessionId, session);
    if (this.#entries.get(String(sessionId)) !== entry) await this.#trySave();
  }

  async #sendIfDue(entry: Entry, session: SessionState): Promise<void> {
    if (!entry.authors.every((author) => this.#deps.mayReply(author))) {
      // The text may be that of a thief, so it must not return to the box of another person.
      return void this.#replace(entry, { ...notSent('revoked'), text: null });
    }
    const obstacle = this.#findObstacle(session) ?? findTurnObstacle(entry, session);
    if (obstacle === 'asks-you' || (obstacle === undefined && session.isWorking)) return;
    if (obstacle !== undefined) return void this.#replace(entry, notSent(obstacle));

    const channel = await this.#deps.findChannel(session, entry.kind);
    if (typeof channel !== 'string') await this.#send(entry, channel);
    else if (entry.blockedAt === undefined) this.#replace(entry, { blockedAt: Date.now() });
    else if (Date.now() - entry.blockedAt > READY_WITHIN_MS) this.#replace(entry, notSent(channel));
  }

  async #send(queued: Entry, channel: Channel): Promise<void> {
    const entry = this.#replace(queued, { state: 'sending' });
    if (entry === undefined) return;
    try {
      // The file comes first. Otherwise the next collector could send the reply again.
      const mayBeSent = (await this.#trySave()) && (await channel.send(entry.text ?? ''));
      this.#replace(entry, mayBeSent ? {} : notSent('not-taken'));
    } catch (error) {
      this.#deps.log.warn({ err: error }, 'a reply may not have reached its agent');
      this.#replace(entry, { state: 'unconfirmed' });
    }
  }

  /** Only a turn that starts with the reply shows that the agent has it. */
  #confirm(sessionId: number, session: SessionState): void {
    const entry = this.#find(sessionId, session);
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
    const key = String(entry.sessionId);
    if (this.#entries.get(key) !== entry) return undefined;
    const next = { ...entry, ...changes, since: Date.now() };
    this.#entries.set(key, next);
    return next;
  }

  #lower({ name, text }: Entry): string | undefined {
    return text === null ? undefined : this.#deps.lowerPrompt(name, text);
  }

  /** The file has a text only while it is needed, and only if the history could have all of it. */
  #toSaved(entry: Entry): Entry {
    const keepsText = this.#isPending(entry.sessionId) && this.#lower(entry) === entry.text;
    return keepsText ? entry : { ...entry, text: null };
  }

  /** Returns whether the file has all changes so far. */
  async #trySave(): Promise<boolean> {
    try {
      await this.#save();
      return true;
    } catch (error) {
      this.#deps.log.error({ err: error }, 'cannot save the replies, so none is sent');
      return false;
    }
  }
}

/** A person writes a reply for one turn, and expects that turn to finish. */
function findTurnObstacle(entry: Entry, session: SessionState): ObstacleCode | undefined {
  if (session.turn !== entry.turn) return 'overtaken';
  const outcome = session.recentTurns.at(-1)?.outcome ?? 'finished';
  const isBroken = outcome !== 'working' && (outcome !== 'finished' || session.wasStopped);
  return entry.awaitsTurn && isBroken ? 'turn-ended' : undefined;
}

function addAuthor(queued: Entry | undefined, author: CallerId): readonly CallerId[] {
  const others = queued?.authors.filter((other) => !isDeepStrictEqual(other, author)) ?? [];
  return [...others, author];
}

function notSent(obstacle: ObstacleCode): Partial<Entry> {
  return { state: 'not-sent', obstacle };
}

function changed(what: string): RouteError {
  return new RouteError(409, 'changed', `nothing was done: ${what}. Look at the session again`);
}

function view({ id, text, kind, state, obstacle }: Entry, { title }: SessionState): Reply {
  const isExplained = state === 'not-sent' && obstacle !== undefined;
  return {
    id,
    text,
    kind,
    state,
    obstacle: isExplained ? describeObstacle(obstacle, title) : null,
  };
}
