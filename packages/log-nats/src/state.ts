import { hash } from 'node:crypto';

import { JetStreamApiCodes } from '@nats-io/jetstream';

import type { Connection } from './connection.js';
import { hasApiCode, unavailable } from './errors.js';
import type { Settings } from './settings.js';

const PAGE_VALUES = 32;

/** Bookmarks, names and leases have a stream of their own, since retention mustn't remove them. */
export class State {
  readonly connection: Connection;
  readonly #stream: string;
  /** How the subject of each key starts. */
  readonly #prefix: string;

  private constructor(connection: Connection, stream: string, prefix: string) {
    this.connection = connection;
    this.#stream = stream;
    this.#prefix = prefix;
  }

  static async open(connection: Connection, { name, replicas }: Settings): Promise<State> {
    const wanted = {
      name: `${name}_state`,
      subjects: [`${name}.state.*`],
      max_msgs_per_subject: 1,
    };
    await connection.ensureStream(wanted, replicas);
    return new State(connection, wanted.name, `${name}.state.`);
  }

  /** Returns a separate set of keys in the same stream, which can be listed on its own. */
  section(name: string): State {
    return new State(this.connection, this.#stream, `${this.#prefix}${name}-`);
  }

  /** Asks once. A key that has no value has revision 0. */
  get(key: string): Promise<{ value: unknown; revision: number }> {
    return this.#read(this.#toSubject(key));
  }

  /** Asks once for the value of every key. */
  async values(): Promise<unknown[]> {
    const { streams } = this.connection.manager;
    // A wildcard can't stand for part of a token.
    const { state } = await streams.info(this.#stream, { subjects_filter: '>' });
    const subjects = Object.keys(state.subjects ?? {}).filter((subject) =>
      subject.startsWith(this.#prefix),
    );
    const values = [];
    while (subjects.length > 0) {
      const page = subjects.splice(0, PAGE_VALUES).map((subject) => this.#read(subject));
      values.push(...(await Promise.all(page)).flatMap(({ value }) => value ?? []));
    }
    return values;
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

  /** Tries once to remove a revision, which leaves its key without a value. */
  async remove(revision: number): Promise<void> {
    await this.connection.manager.streams.deleteMessage(this.#stream, revision, false);
  }

  async #read(subject: string): Promise<{ value: unknown; revision: number }> {
    const message = await this.connection
      .getMessage(this.#stream, { last_by_subj: subject })
      .catch((error: unknown) => Promise.reject(unavailable(error)));
    if (message === undefined) return { value: undefined, revision: 0 };
    return { value: JSON.parse(message.data.toString()), revision: message.seq };
  }

  /** A key can contain anything, even an upstream's credentials. */
  #toSubject(key: string): string {
    return this.#prefix + hash('sha256', key);
  }
}
