// A claim says which connection receives the commands for a session. A replica is one of the
// processes that share the database. Replicas reach each other through the table `messages`.
import { randomUUID } from 'node:crypto';

import type { Claims, Router } from '@aepkit/control';
import type { PeerConnection } from '@aepkit/hub';
import { serial } from '@aepkit/utils';

import type { Query } from './database.js';

/**
 * SQL for the time before which heartbeats and messages no longer count. Only the clock of the
 * database is used.
 */
export const RECENT = "now() - interval '5 seconds'";

/** Writes the heartbeat of a process and its changed claims. A row without `json` is removed. */
const WRITE = `
  WITH given AS (SELECT * FROM unnest($2::text[], $3::bigint[], $4::text[]) AS given (connection, version, json)),
    heartbeat AS (INSERT INTO replicas VALUES ($1, now()) ON CONFLICT (replica) DO UPDATE SET at = now()),
    released AS (DELETE FROM claims WHERE connection IN (SELECT connection FROM given WHERE json IS NULL))
  INSERT INTO claims SELECT connection, $1, version, json FROM given WHERE json IS NOT NULL
  ON CONFLICT (connection) DO UPDATE SET version = excluded.version, json = excluded.json`;

/**
 * Returns the rows whose version differs from the known one. `json` is NULL if a known row is gone,
 * or its process has no recent heartbeat.
 */
const DIFFERENCES = `
  SELECT connection, live.version, json FROM unnest($1::text[], $2::bigint[]) AS known (connection, version)
  FULL JOIN (SELECT connection, version, json FROM claims JOIN replicas USING (replica) WHERE at > ${RECENT}) AS live USING (connection)
  WHERE known.version IS DISTINCT FROM live.version`;

/**
 * Writes the claims of this process to the database, and copies those of the others into its
 * router.
 */
export class SharedClaims {
  /** Identity of this process. The ids of its connections begin with it. */
  readonly replica: string = randomUUID();
  /** Connections of this process, by their ids in the database. */
  readonly local: Map<string, PeerConnection> = new Map<string, PeerConnection>();
  /** Versions of the rows that the database has, as far as this process knows. */
  readonly #known = new Map<string, number>();
  /** Versions of the rows that have to be written. */
  readonly #changed = new Map<string, number>();
  readonly #inOrder = serial();
  readonly #query: Query;
  readonly #router: Router;
  #version = 0;

  constructor(query: Query, router: Router) {
    this.#query = query;
    this.#router = router;
  }

  /** Returns the id of a local connection in the database. */
  idOf({ id }: Pick<PeerConnection, 'id'>): string {
    return `${this.replica}/${id}`;
  }

  /** Marks the row of a connection for the next write. */
  change(id: string): void {
    this.#version += 1;
    this.#changed.set(id, this.#version);
  }

  /** Resolves when the database has all changes. */
  async flush(): Promise<void> {
    if (this.#changed.size > 0) await this.#inOrder(() => this.#write());
  }

  /** Writes the heartbeat and all changes, and reads those of the others. */
  sync(): Promise<void> {
    return this.#inOrder(() => this.#write().then(() => this.#read()));
  }

  /** Ends all claims of this process. */
  async leave(): Promise<void> {
    await this.#inOrder(() => this.#query('DELETE FROM replicas WHERE replica = $1', this.replica));
  }

  /** Returns a local connection with its claims as JSON text. Null if it has closed. */
  #encode(id: string): string | null {
    const connection = this.local.get(id);
    if (connection === undefined) return null;
    return encodePeer({ ...connection, id, ...this.#router.claimsOf(connection) });
  }

  async #write(): Promise<void> {
    const rows = Array.from(this.#changed, ([id, version]) => ({
      id,
      version,
      json: this.#encode(id),
    }));
    await this.#query(
      WRITE,
      this.replica,
      rows.map(({ id }) => id),
      rows.map(({ version }) => version),
      rows.map(({ json }) => json),
    );
    for (const { id, version, json } of rows) {
      // A row that changed during the write has to be written again.
      if (this.#changed.get(id) === version) this.#changed.delete(id);
      if (json === null) this.#known.delete(id);
      else this.#known.set(id, version);
    }
    if (rows.length > 0) notify(this.#query);
  }

  async #read(): Promise<void> {
    const rows = await this.#query<{ connection: string; version: number; json: string | null }>(
      DIFFERENCES,
      [...this.#known.keys()],
      [...this.#known.values()],
    );
    for (const { connection: id, version, json } of rows) {
      // If a row of this process differs from what it wrote, the database has lost that write.
      // Write the row again.
      if (findReplica(id) === this.replica) this.change(id);
      else if (json === null) {
        this.#router.closed({ id });
        this.#known.delete(id);
      } else {
        const peer = decodePeer(json) as PeerConnection & Claims;
        // The row has both the connection and its claims.
        this.#router.mirror(peer, peer);
        this.#known.set(id, version);
      }
    }
  }
}

/** Returns the process that has a connection. */
export function findReplica(id: string): string {
  return id.slice(0, id.indexOf('/'));
}

/**
 * Tells all processes that there are new claims or messages. A failure is ignored, because they
 * also poll.
 */
export function notify(query: Query): void {
  query("NOTIFY aepkit, 'commands'").catch(() => undefined);
}

/** Returns a connection as JSON text. Large integers in its `hello` keep their digits. */
export function encodePeer(peer: PeerConnection): string {
  const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };
  const { name, sender, authenticated, scopes, only } = peer.principal;
  const principal = { name, sender, authenticated, scopes: [...scopes], only };
  return JSON.stringify({ ...peer, principal }, (_name, member: unknown) =>
    typeof member === 'bigint' ? rawJSON(String(member)) : member,
  );
}

/**
 * Returns the connection that {@link encodePeer} has written. Its `send` only reports success:
 * `SharedRouter` forwards the command.
 */
export function decodePeer(json: string): PeerConnection {
  // Not `parseJson`: it throws for a row above its limits, and that would stop the commands for all
  // connections.
  const peer = JSON.parse(json, reviveLargeInteger) as PeerConnection;
  return {
    ...peer,
    principal: { ...peer.principal, scopes: new Set(peer.principal.scopes) },
    send: () => true,
  };
}

function reviveLargeInteger(
  _name: string,
  member: unknown,
  context?: { source?: string },
): unknown {
  const source = context?.source ?? '';
  const isLargeInteger = /^-?\d+$/.test(source) && !Number.isSafeInteger(member);
  return isLargeInteger ? BigInt(source) : member;
}
