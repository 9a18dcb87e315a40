import type { RouterOptions } from '@aepkit/hub';
import { type RouterTransport, SharedRouter } from '@aepkit/hub/durable';
import { coalesced, ignoreErrors, serial } from '@aepkit/utils';

import { EXPIRY_CUTOFF, SharedClaims } from './claims.js';
import type { Query } from './database.js';
import { ReplicaKey } from './replica-key.js';
import type { SharedLog } from './shared-log.js';

const HEARTBEAT_MS = 1000;
/** Reading a message deletes it, so no command is delivered twice. */
const TAKE_MESSAGES = `
  WITH taken AS (
    DELETE FROM aepkit.messages
    WHERE replica = $1
    RETURNING *
  )
  SELECT sender, encode(sealed, 'hex') AS sealed
  FROM taken
  WHERE at > ${EXPIRY_CUTOFF}`;

interface SealedMessage {
  readonly sender: string;
  /** In hex. */
  readonly sealed: string;
}

/** Connects the replicas' routers through the tables `claims` and `messages`. */
export class PostgresTransport implements RouterTransport {
  readonly #key = new ReplicaKey();
  readonly replica: string = this.#key.replica;
  readonly router: SharedRouter;
  readonly #query: Query;
  readonly #log: SharedLog;
  readonly #claims: SharedClaims;
  readonly #inOrder = serial();
  readonly #heartbeat = setInterval(() => this.#wake(), HEARTBEAT_MS);
  #isClosed = false;
  readonly sync: () => Promise<void> = coalesced(() => this.#claims.sync(), this.#inOrder);
  readonly #exchange = coalesced(async () => {
    const messages = await this.#query<SealedMessage>(TAKE_MESSAGES, this.replica);
    for (const { sender, sealed } of messages) {
      ignoreErrors(() => this.router.receive(this.#key.open(sender, Buffer.from(sealed, 'hex'))));
    }
    if (!this.#isClosed) await this.sync();
  });

  constructor(query: Query, log: SharedLog, options: RouterOptions) {
    this.#query = query;
    this.#log = log;
    this.router = new SharedRouter(log, this, options);
    this.#claims = new SharedClaims(query, this.router, this.replica, () => log.notify('commands'));
    log.on('notice', (topic) => {
      if (topic === 'commands') this.#wake();
    });
    // An Event can start a claim. Store the claim first, so that a client that has seen the Event
    // can send a command through any process.
    log.beforeCommit.push(() => this.#claims.flush());
    this.#wake();
  }

  publish(connection: string): void {
    this.#claims.change(connection);
    this.#wake();
  }

  async send(replica: string, message: string): Promise<boolean> {
    await this.#query(
      'INSERT INTO aepkit.messages VALUES ($1, $2, now(), $3)',
      replica,
      this.replica,
      this.#key.seal(replica, message),
    );
    this.#log.notify('commands');
    return true;
  }

  /** Releases this replica's claims. If that fails, they expire on their own. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#heartbeat);
    await this.#inOrder(() => this.#claims.leave()).catch(() => undefined);
  }

  /**
   * Schedules an exchange of claims and messages. Errors are ignored, since the next heartbeat
   * retries and the log already reports database failures.
   */
  #wake(): void {
    if (!this.#isClosed) this.#exchange().catch(() => undefined);
  }
}
