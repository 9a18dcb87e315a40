// Each process numbers the changes to its claims, and announces the latest number. The others then
// pull what they lack, so a lost message costs only time.
import type { EventLog, RouterOptions } from '@aepkit/hub';
import { type RouterTransport, SharedRouter } from '@aepkit/hub/durable';
import { backgroundTimers, coalesced, delay, systemTimers } from '@aepkit/utils';

import { type Connection, POLL_MS } from './connection.js';
import { Mailbox } from './mailbox.js';

/** A process that has been silent for this long has stopped. */
const EXPIRY_MS = 5000;
/** Minimum time between two announcements. */
const ANNOUNCE_MS = 100;
/** How long the others get to introduce themselves, before a command is routed without them. */
const INTRODUCTION_MS = 500;

type Message = { readonly from: string } & (
  | { readonly type: 'alive'; readonly version: number }
  | { readonly type: 'gone' }
  | { readonly type: 'pull'; readonly since: number }
  | Changes
  | { readonly type: 'router'; readonly text: string }
);

interface Changes {
  readonly type: 'changes';
  /** 0 if these replace all earlier claims. */
  readonly since: number;
  readonly version: number;
  readonly claims: readonly (readonly [connection: string, claims: string | null])[];
}

interface Peer {
  version: number;
  heardAt: number;
  /** Never rejects: a process that doesn't answer keeps its claims until it expires. */
  readonly pull: () => Promise<unknown>;
}

export class Transport implements RouterTransport {
  readonly replica: string;
  readonly router: SharedRouter;
  readonly #log: EventLog;
  readonly #mailbox: Mailbox<Message>;
  readonly #peers = new Map<string, Peer>();
  /** The last change to each local connection, including those that have closed recently. */
  readonly #changes = new Map<string, { version: number; at: number }>();
  readonly #closing = new AbortController();
  #version = 0;
  /** Changes up to this one may have been dropped from the list. */
  #droppedVersion = 0;
  #introduced: Promise<unknown> | undefined;

  constructor(connection: Connection, name: string, log: EventLog, options?: RouterOptions) {
    const { signal } = this.#closing;
    this.#log = log;
    this.#mailbox = new Mailbox(connection, `${name}.route`, (message) => this.#handle(message));
    this.replica = this.#mailbox.address;
    this.router = new SharedRouter(log, this, options);
    connection.reconnectListeners.add(() => this.#introduce());
    this.#introduce();
    void connection.repeat(async () => {
      if (await delay(systemTimers, POLL_MS, signal)) this.#tick();
    }, signal);
  }

  publish(connection: string): void {
    this.#version += 1;
    this.#changes.set(connection, { version: this.#version, at: performance.now() });
    void this.#announce();
  }

  async sync(): Promise<void> {
    // Without a quorum, this process may be cut off from the one that has the target.
    await this.#log.shared?.sync();
    await this.#introduced;
    await Promise.all(Array.from(this.#peers.values(), ({ pull }) => pull()));
  }

  send(replica: string, text: string): Promise<boolean> {
    return this.#mailbox.send(replica, { type: 'router', from: this.replica, text });
  }

  close(): void {
    this.#closing.abort();
    this.#mailbox.broadcast({ type: 'gone', from: this.replica });
    this.#mailbox.close();
  }

  readonly #announce = coalesced(async () => {
    if (this.#closing.signal.aborted) return;
    this.#mailbox.broadcast({ type: 'alive', from: this.replica, version: this.#version });
    await delay(backgroundTimers, ANNOUNCE_MS);
  });

  #introduce(): void {
    void this.#announce();
    this.#introduced = delay(backgroundTimers, INTRODUCTION_MS);
  }

  #tick(): void {
    void this.#announce();
    const expired = performance.now() - EXPIRY_MS;
    for (const [replica, { heardAt }] of this.#peers) if (heardAt < expired) this.#forget(replica);
    const open = new Set(this.router.connections());
    for (const [connection, { version, at }] of this.#changes) {
      if (at >= expired || open.has(connection)) continue;
      this.#changes.delete(connection);
      this.#droppedVersion = Math.max(this.#droppedVersion, version);
    }
  }

  async #handle(message: Message): Promise<void> {
    const { from } = message;
    if (from === this.replica) return;
    if (message.type === 'gone') {
      this.#forget(from);
      return;
    }
    const peer = this.#peers.get(from) ?? this.#meet(from);
    peer.heardAt = performance.now();
    switch (message.type) {
      case 'alive':
        if (message.version > peer.version) await peer.pull();
        break;
      case 'pull':
        if (message.since === this.#version) break;
        await this.#mailbox.send(from, { ...this.#listChanges(message.since), from: this.replica });
        break;
      case 'changes':
        if (message.since > peer.version || message.version <= peer.version) break;
        if (message.since === 0) this.router.forget(from);
        for (const [id, claims] of message.claims) this.router.mirror(id, claims ?? undefined);
        peer.version = message.version;
        break;
      case 'router':
        this.router.receive(message.text);
    }
  }

  #meet(replica: string): Peer {
    const pull = (): Promise<unknown> =>
      this.#mailbox
        .send(replica, { type: 'pull', from: this.replica, since: peer.version })
        .catch(() => undefined);
    const peer: Peer = { version: 0, heardAt: 0, pull: coalesced(pull) };
    this.#peers.set(replica, peer);
    void this.#announce();
    return peer;
  }

  #forget(replica: string): void {
    this.#peers.delete(replica);
    this.router.forget(replica);
  }

  #listChanges(known: number): Changes {
    const since = known < this.#droppedVersion ? 0 : known;
    const claims = [...this.#changes]
      .filter(([, { version }]) => version > since)
      .map(([id]) => [id, this.router.claimsOf(id) ?? null] as const);
    return { type: 'changes', since, version: this.#version, claims };
  }
}
