// Where state files are, and what they're called: `NAME.json` at version 0, then `NAME.v1.json`.
//
// The version is in the name because the content can be any JSON, so no wrapper is unambiguous. It
// also protects a newer file that we can't read, which would otherwise be discarded as damaged.
import { readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { isCount } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

import { StateError } from './errors.js';
import type { StateDefinition } from './state.js';

const NAME = /^[a-z\d][a-z\d-]{0,63}$/;
const FILE_NAME = /^([^.]+)(?:\.v([1-9]\d*))?\.json$/;

type Versioned = Pick<StateDefinition<unknown>, 'name' | 'version' | 'migrate'>;

export interface StateFile {
  readonly name: string;
  readonly version: number;
  readonly path: string;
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
export function stateFile(data: string, name: string, version = 0): string {
  if (!NAME.test(name)) {
    throw new TypeError('a state name must be 1 to 64 lowercase letters, digits and dashes');
  }
  return join(pluginStateFolder(data), version === 0 ? `${name}.json` : `${name}.v${version}.json`);
}

/**
 * Returns the file that a definition saves to.
 *
 * @throws TypeError if the definition is invalid
 */
export function currentStateFile(data: string, { name, version, migrate }: Versioned): StateFile {
  // Without a version, `migrate` would never run, and the stored value would be discarded.
  if (version === undefined ? migrate !== undefined : !isCount(version)) {
    throw new TypeError(`the state ${name} needs a version that is an integer, 0 or higher`);
  }
  return { name, version: version ?? 0, path: stateFile(data, name, version) };
}

/**
 * Returns a state's files, oldest version first. Only the last one counts: a crash during a
 * migration can leave an earlier one behind.
 *
 * @throws {@link StateError} `newer-schema` if one is newer than the definition
 */
export function findStateFiles(data: string, definition: Versioned): StateFile[] {
  const { name, version } = currentStateFile(data, definition);
  const files = listStateFiles(data).filter((file) => file.name === name);
  const latest = files.at(-1);
  if (latest !== undefined && latest.version > version) {
    const problem = `${latest.path} was written by a newer version (schema ${latest.version}, this version supports ${version})`;
    throw new StateError(
      'newer-schema',
      `${problem}. Update aepkit or the plugin, or move the file elsewhere to continue without it`,
    );
  }
  return files;
}

/** Returns the files of all stored states, and deletes temporary files left by a crash. */
export async function sweepStates(data: string): Promise<StateFile[]> {
  for (const tempFile of listFolder(data).filter((file) => file.endsWith('.tmp'))) {
    await rm(join(pluginStateFolder(data), tempFile), { force: true });
  }
  return listStateFiles(data);
}

function listStateFiles(data: string): StateFile[] {
  const files = listFolder(data).map((file) => {
    const [, name = '', version = 0] = FILE_NAME.exec(file) ?? [];
    return { name, version: Number(version), path: join(pluginStateFolder(data), file) };
  });
  return files.filter(({ name }) => NAME.test(name)).sort((a, b) => a.version - b.version);
}

function listFolder(data: string): string[] {
  try {
    return readdirSync(pluginStateFolder(data));
  } catch (error) {
    if (errorCode(error) === 'ENOENT' || errorCode(error) === 'ENOTDIR') return [];
    throw error;
  }
}
