// The files behind `host.state`. Commands and a plugin's `doctor` use them directly, since they run
// outside the endpoint.
import { chmod, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';

import {
  errorCode,
  makeFolder,
  orMissing,
  readPrivateFile,
  replaceFile,
  syncFolder,
} from '@aepkit/utils/files';

import { StateError } from './errors.js';
import type { StateDefinition } from './state.js';
import { currentStateFile, findStateFiles, type StateFile } from './state-folder.js';

export {
  currentStateFile,
  findStateFiles,
  pluginStateFolder,
  stateFile,
  sweepStates,
} from './state-folder.js';

const MAX_BYTES = 64 * 1024 ** 2;
const WRITABLE_BY_OTHERS = 0o022;
/** These don't mean that the file is damaged, so they must not cause it to be discarded. */
const TRANSIENT_ERRORS = ['EMFILE', 'ENFILE', 'ENOMEM', 'EBUSY', 'EAGAIN', 'EIO'];

type StateFileDefinition<T> = Omit<StateDefinition<T>, 'ifLost'>;

/** A stored value, or why it can't be used. Both are missing if nothing is stored. */
export interface LoadedState<T> {
  readonly value?: T;
  /** Completes the sentence "The file …". It never quotes the content. */
  readonly damage?: string;
}

/**
 * Reads and validates a state, without changing it. An older version is migrated in memory, and
 * damage is reported in the result.
 *
 * @throws {@link StateError} if it's from a newer version, or a migration fails
 * @throws the system's error if it's transient, such as `EMFILE`
 */
export async function readState<T>(
  data: string,
  definition: StateFileDefinition<T>,
): Promise<LoadedState<T>> {
  return (await loadState(data, definition)).loaded;
}

/** Like {@link readState}, but also returns the state's files. The value is from the last one. */
export async function loadState<T>(
  data: string,
  definition: StateFileDefinition<T>,
): Promise<{ loaded: LoadedState<T>; files: readonly StateFile[] }> {
  const { version } = currentStateFile(data, definition);
  let files: StateFile[];
  try {
    files = findStateFiles(data, definition);
  } catch (error) {
    if (error instanceof StateError) throw error;
    return { loaded: toDamage(error), files: [] };
  }
  const file = files.at(-1);
  if (file === undefined) return { loaded: {}, files };

  const { value, damage } = await readStateFile(file);
  if (damage !== undefined) return { loaded: { damage }, files };
  if (value === undefined) {
    // A running endpoint may have just migrated it.
    const hasMoved = findStateFiles(data, definition).some((each) => each.version > file.version);
    return hasMoved ? await loadState(data, definition) : { loaded: {}, files: [] };
  }
  const loaded =
    file.version < version
      ? await upgrade(definition, file, value)
      : await validate(definition.schema, value);
  return { loaded, files };
}

/** Parses one file, whatever its version. */
export async function readStateFile({ path }: StateFile): Promise<LoadedState<unknown>> {
  try {
    const text = await orMissing(readAndRepairMode(path));
    if (text === undefined) return {};
    return text === '' ? { damage: 'was empty' } : { value: JSON.parse(text) };
  } catch (error) {
    return toDamage(error);
  }
}

function toDamage(error: unknown): { damage: string } {
  const code = errorCode(error);
  if (TRANSIENT_ERRORS.includes(code ?? '')) throw error;
  const isDamaged = code === undefined || code === 'not-utf8';
  return { damage: isDamaged ? 'was damaged' : `could not be used (${code})` };
}

async function validate<T>(
  schema: StateFileDefinition<T>['schema'],
  parsed: unknown,
): Promise<LoadedState<T>> {
  const invalid = { damage: 'had unexpected content' };
  if (!('~standard' in schema)) return schema(parsed) ? { value: parsed } : invalid;
  const result = await schema['~standard'].validate(parsed);
  return result.issues === undefined ? { value: result.value } : invalid;
}

/** A failure isn't damage, since the mistake may be in `migrate`, which an update can fix. */
async function upgrade<T>(
  { schema, version, migrate }: StateFileDefinition<T>,
  file: StateFile,
  stored: unknown,
): Promise<LoadedState<T>> {
  let reason = 'the migration threw an error';
  let cause: unknown;
  try {
    const value = migrate === undefined ? stored : await migrate(stored, file.version);
    reason = "the result doesn't match the schema";
    // A schema's default must not hide a migration that forgot to return.
    const loaded = value === undefined ? {} : await validate(schema, value);
    if (loaded.value !== undefined) return loaded;
  } catch (error) {
    // Its message may quote the content.
    cause = error;
  }
  const problem = `${file.path} couldn't be upgraded from schema ${file.version} to ${version} (${reason}), so it was left untouched`;
  throw new StateError(
    'migration-failed',
    `${problem}. Use the earlier version of aepkit or the plugin, and report this. To continue without the file, move it elsewhere`,
    { cause },
  );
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
 * Replaces a state atomically and durably, or removes it if `value` is undefined. A running
 * endpoint doesn't see the change.
 *
 * @throws {@link StateError} `newer-schema` if the stored state is from a newer version
 * @throws RangeError if the value exceeds 64 MiB, or the file system's error
 */
export async function writeState<T>(
  data: string,
  definition: StateFileDefinition<T>,
  value: T | undefined,
): Promise<void> {
  const current = currentStateFile(data, definition);
  const olderFiles = findStateFiles(data, definition).filter(({ path }) => path !== current.path);
  // In this order, a crash neither loses the value nor brings an older one back.
  if (value !== undefined) await writeStateFile(current, value);
  for (const { path } of value === undefined ? [...olderFiles, current] : olderFiles) {
    await rm(path, { force: true, recursive: true });
    await orMissing(syncFolder(dirname(path)));
  }
}

/** Replaces one file, whatever its version. */
export async function writeStateFile({ name, path }: StateFile, value: unknown): Promise<void> {
  const content = Buffer.from(`${JSON.stringify(value)}\n`);
  if (content.length > MAX_BYTES) throw new RangeError(`the state ${name} is over 64 MiB`);
  makeFolder(dirname(path));
  await replaceFile(path, content);
}
