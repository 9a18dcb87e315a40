// The files behind `host.state`. Commands and a plugin's `doctor` use them directly, since they run
// outside the endpoint.
import { chmod, readdir, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

import {
  errorCode,
  makeFolder,
  orMissing,
  readPrivateFile,
  replaceFile,
  syncFolder,
} from '@aepkit/utils/files';

import type { StateDefinition } from './state.js';

const MAX_BYTES = 64 * 1024 ** 2;
const WRITABLE_BY_OTHERS = 0o022;
const NAME = /^[a-z\d][a-z\d-]{0,63}$/;
/** These don't mean that the file is damaged, so they must not cause it to be discarded. */
const TRANSIENT_ERRORS = ['EMFILE', 'ENFILE', 'ENOMEM', 'EBUSY', 'EAGAIN', 'EIO'];

type StateFileDefinition<T> = Pick<StateDefinition<T>, 'name' | 'schema'>;

/** A stored value, or why it can't be used. Both are missing if nothing is stored. */
export interface LoadedState<T> {
  readonly value?: T;
  /** Completes the sentence "The file …". It never quotes the content. */
  readonly damage?: string;
}

/** Returns the folder for the state of all plugins. */
export function pluginStateFolder(data: string): string {
  return join(data, 'plugin-state');
}

/**
 * Returns the path of a state file.
 *
 * @throws TypeError if the name is invalid
 */
export function stateFile(data: string, name: string): string {
  if (!NAME.test(name)) {
    throw new TypeError('a state name must be 1 to 64 lowercase letters, digits and dashes');
  }
  return join(pluginStateFolder(data), `${name}.json`);
}

/**
 * Reads and validates a state file. Damage is reported in the result.
 *
 * @throws the system's error if it's transient, such as `EMFILE`
 */
export async function readState<T>(
  data: string,
  { name, schema }: StateFileDefinition<T>,
): Promise<LoadedState<T>> {
  const file = stateFile(data, name);
  let parsed: unknown;
  try {
    const text = await orMissing(readAndRepairMode(file));
    if (text === undefined) return {};
    if (text === '') return { damage: 'was empty' };
    parsed = JSON.parse(text);
  } catch (error) {
    const code = errorCode(error);
    if (TRANSIENT_ERRORS.includes(code ?? '')) throw error;
    return { damage: code === undefined ? 'was damaged' : `could not be used (${code})` };
  }
  return await validateState(schema, parsed);
}

/** Validates a stored value against its schema. */
export async function validateState<T>(
  schema: StateFileDefinition<T>['schema'],
  parsed: unknown,
): Promise<LoadedState<T>> {
  const invalid = { damage: 'had unexpected content' };
  if (!('~standard' in schema)) return schema(parsed) ? { value: parsed } : invalid;
  const result = await schema['~standard'].validate(parsed);
  return result.issues === undefined ? { value: result.value } : invalid;
}

/** Repairs the mode of a copied file, unless other users could have written to it. */
async function readAndRepairMode(file: string): Promise<string> {
  try {
    return await readPrivateFile(file, MAX_BYTES);
  } catch (error) {
    if (
      errorCode(error) !== 'not-private' ||
      ((await stat(file)).mode & WRITABLE_BY_OTHERS) !== 0
    ) {
      throw error;
    }
    await chmod(file, 0o600);
    return await readPrivateFile(file, MAX_BYTES);
  }
}

/**
 * Replaces a state file atomically and durably, or removes it if `value` is undefined. A running
 * endpoint doesn't see the change.
 *
 * @throws RangeError if the value exceeds 64 MiB, or the file system's error
 */
export async function writeState<T>(
  data: string,
  { name }: StateFileDefinition<T>,
  value: T | undefined,
): Promise<void> {
  const file = stateFile(data, name);
  if (value === undefined) {
    await rm(file, { force: true, recursive: true });
    await orMissing(syncFolder(dirname(file)));
  } else {
    const content = Buffer.from(`${JSON.stringify(value)}\n`);
    if (content.length > MAX_BYTES) throw new RangeError(`the state ${name} is over 64 MiB`);
    makeFolder(dirname(file));
    await replaceFile(file, content);
  }
}

/** Returns the names of all stored states, and deletes temporary files left by a crash. */
export async function sweepStates(data: string): Promise<string[]> {
  const folder = pluginStateFolder(data);
  const files = (await orMissing(readdir(folder))) ?? [];
  for (const tempFile of files.filter((file) => file.endsWith('.tmp'))) {
    await rm(join(folder, tempFile), { force: true });
  }
  const names = files
    .filter((file) => file.endsWith('.json'))
    .map((file) => basename(file, '.json'));
  return names.filter((name) => NAME.test(name));
}
