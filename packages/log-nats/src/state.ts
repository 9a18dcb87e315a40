import { hash } from 'node:crypto';

import { JetStreamApiCodes } from '@nats-io/jetstream';

import type { Connection } from './connection.js';
import { hasApiCode, unavailable } from './errors.js';
import type { Settings } from './settings.js';

/** Bookmarks and leases. They have a stream of their own, since retention mustn't remove them. */
export class State {
  readonly connection: Connection;
  readonly #name: string;

  private constructor(connection: Connection, name: string) {
    this.connection = connection;
    this.#name = name;
  }

  static async open(connection: Connection, { name, replicas }: Settings): Promise<State> {
    const wanted = {
      name: `${name}_state`,
      subjects: [`${name}.state.*`],
      max_msgs_per_subject: 1,
    };
    await connection.ensureStream(wanted, replicas);
    return new State(connection, name);
  }

  /** Asks once. A key that has no value has revision 0. */
  async get(key: string): Promise<{ value: unknown; revision: number }> {
    const message = await this.connection
      .getMessage(`${this.#name}_state`, { last_by_subj: this.#toSubject(key) })
      .catch((error: unknown) => Promise.reject(unavailable(error)));
    if (message === undefined) return { value: undefined, revision: 0 };
    return { value: JSON.parse(message.data.toString()), revision: message.seq };
  }

  /** Tries once. Returns false if `revision` is given, and is no longer the key's. */
  async set(key: string, value: unknown, revision?: number): Promise<boolean> {
    const options = revision === undefined ? {} : { expect: { lastSubjectSequence: revision } };
    try {
      await this.connection.client.publish(this.#toSubject(key), JSON.stringify(value), options);
      return true;
    } catch (error) {
      const { StreamWrongLastSequence: stale, StreamWrongLastSequenceUnknown: raced } =
        JetStreamApiCodes;
      if (hasApiCode(error, stale) || hasApiCode(error, raced)) return false;
      throw unavailable(error);
    }
  }

  /** A key can contain anything, even an upstream's credentials. */
  #toSubject(key: string): string {
    return `${this.#name}.state.${hash('sha256', key)}`;
  }
}
