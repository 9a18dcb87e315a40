import { existsSync } from 'node:fs';
import { rm, rmdir } from 'node:fs/promises';
import { dirname } from 'node:path';

import { withTilde } from '@aepkit/config/folders';

import {
  commandFile,
  type CommandStatus,
  readCommandStatus,
  removeCommand,
  writeCommand,
  writeScript,
} from './command.js';
import { InstallationError, wrapErrors } from './errors.js';
import { installNode, releaseNode } from './node.js';
import { findOrigin, installPaths, type Origin } from './paths.js';
import { installProgram, readCurrent } from './program.js';

/**
 * The aepkit that runs. It may be in a place that vanishes: the cache of npx, a clone, or the
 * folder of a version manager. So hooks, the service and the command `aep` use an installed copy,
 * at {@link installPaths}.
 */
export class Installation {
  readonly origin: Origin;
  readonly #main: string;

  /** @param main `bin/aep.js` of `@aepkit/cli` */
  constructor(main: string) {
    this.#main = main;
    this.origin = findOrigin(main);
  }

  /** Whether there is an installed copy, of this or another version. */
  get hasCopy(): boolean {
    return readCurrent() !== undefined && existsSync(installPaths().node);
  }

  /**
   * Writes the installed copy of this program and this Node. It never replaces a later version.
   *
   * @throws {@link InstallationError} `copy-failed`
   */
  async installCopy(): Promise<void> {
    await copying(async () => {
      await installNode();
      await installProgram(this.#main);
      await writeScript(installPaths().script);
    });
  }

  /**
   * Keeps what hooks need. They have their own copy of the hook command, so that is only Node. A
   * program in a cache is kept, too: its user must still be able to check and remove the hooks.
   *
   * @throws {@link InstallationError} `copy-failed`
   */
  async installForHooks(): Promise<void> {
    await (this.origin === 'cache' ? this.installCopy() : copying(installNode));
  }

  /**
   * Brings the parts of the installed copy that exist up to date. Without a copy, it writes
   * nothing.
   *
   * @throws {@link InstallationError} `copy-failed`
   */
  async renew(): Promise<void> {
    const { main, folder } = installPaths();
    if (existsSync(main)) await this.installCopy();
    else if (existsSync(folder)) await copying(installNode);
  }

  /** Returns whether `aep` is on the PATH, and what {@link Installation.addCommand} would do. */
  commandStatus(): Promise<CommandStatus> {
    return readCommandStatus();
  }

  /** Returns what the user has to type for `aep`, such as `npx @aepkit/cli`. */
  async commandName(): Promise<string> {
    const { state } = await readCommandStatus();
    if (state === 'ready' || state === 'added') return 'aep';
    if (this.origin === 'cache') return 'npx @aepkit/cli';
    if (this.origin === 'copy') return withTilde(installPaths().script);
    // npm sets this variable for `npm start` and `npx`.
    return process.env.npm_command === undefined ? 'aep' : 'npx --no-install aep';
  }

  /**
   * Puts `aep` on the PATH, unless it is there. Returns its new state.
   *
   * @throws {@link InstallationError} `command-taken`, `copy-failed`, `command-unwritable`
   */
  async addCommand(): Promise<CommandStatus> {
    const status = await readCommandStatus();
    if (status.state === 'taken') {
      throw new InstallationError(
        'command-taken',
        `cannot add aep: ${status.file} is another program. Remove or rename it first`,
      );
    }
    if (status.state !== 'missing') return status;

    await this.installCopy();
    await wrapErrors('command-unwritable', `cannot put ${status.file} on the PATH`, () =>
      writeCommand(status),
    );
    return await readCommandStatus();
  }

  /**
   * Removes the installed copy, and what {@link Installation.addCommand} has added. Returns whether
   * there was a copy. A program that runs from the copy cannot load more of its files afterwards.
   *
   * @throws {@link InstallationError} `command-unwritable`, `copy-failed`
   */
  async remove(): Promise<boolean> {
    const { folder } = installPaths();
    await wrapErrors('command-unwritable', 'cannot remove aep from the PATH', removeCommand);
    if (!existsSync(folder)) return false;

    await releaseNode();
    await wrapErrors('copy-failed', `cannot delete ${folder}`, () =>
      rm(folder, { recursive: true }),
    );
    // aepkit may have created these folders. `rmdir` removes only empty ones.
    const commandFolders = process.platform === 'win32' ? [] : [dirname(commandFile())];
    for (const parent of [...commandFolders, dirname(folder), dirname(dirname(folder))]) {
      await rmdir(parent).catch(() => undefined);
    }
    return true;
  }
}

function copying(work: () => Promise<void>): Promise<void> {
  return wrapErrors('copy-failed', `cannot copy aepkit to ${installPaths().folder}`, work);
}
