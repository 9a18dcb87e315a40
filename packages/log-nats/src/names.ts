import { randomUUID } from 'node:crypto';

import type { Names } from '@aepkit/hub';
import { succeeds } from '@aepkit/utils';

import { refusal } from './errors.js';
import type { State } from './state.js';

const CONTESTED = 'other processes keep changing this name. Try again';

interface StoredName {
  readonly name: string;
  /** Absent once the name has been deleted, since only a publish can be conditional. */
  readonly text: string | undefined;
  /** Lets a retry recognize its own write, if the acknowledgement was lost. */
  readonly writeId: string;
}

/** Implements `EventLog.names`. */
export function createNames(state: State): Names {
  const { connection } = state;

  async function read(name: string): Promise<Partial<StoredName> & { revision: number }> {
    const { value, revision } = await state.get(toKey(name));
    return { ...(value as StoredName | undefined), revision };
  }

  async function write(next: StoredName, expected: string | undefined): Promise<boolean> {
    const { text, writeId, revision } = await read(next.name);
    if (writeId === next.writeId) return true;
    if (text !== expected) return false;
    if (text === next.text || (await state.set(toKey(next.name), next, revision))) return true;
    // The other writer may have left the same text, so this has to be retried.
    throw refusal(CONTESTED);
  }

  async function removeTombstone(name: string): Promise<void> {
    const { text, revision } = await read(name);
    if (text === undefined && revision > 0) await state.remove(revision);
  }

  return {
    get: async (name) => (await connection.retry(() => read(name))).text,
    async list() {
      const stored = (await connection.retry(() => state.values())) as StoredName[];
      return new Map(
        stored.flatMap(({ name, text }) => (text === undefined ? [] : [[name, text]])),
      );
    },
    async compareAndSet(name, expected, text) {
      const next = { name, text, writeId: randomUUID() };
      const isSet = await connection.retry(() => write(next, expected));
      // If this fails, the name is deleted all the same.
      if (isSet && text === undefined) await succeeds(removeTombstone(name));
      return isSet;
    },
  };
}

/** Hashing would turn all lone surrogates into one character. */
function toKey(name: string): string {
  return JSON.stringify(name);
}
