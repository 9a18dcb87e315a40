import { existsSync } from 'node:fs';
import { rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { withTilde } from '../folders/index.js';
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
import { findOrigin, findPackageName, installPaths, type Origin } from './paths.js';
import { installProgram, readInstalledMain } from './program.js';

/**
 * The running aepkit. It may live somewhere temporary, such as npx's cache, a clone or a version
 * manager's folder, so hooks, the service and the `aep` command use an installed copy at
 * {@link installPaths}.
 */
export class Installation {
  readonly origin: Origin;
  /** The name that npm knows this program by. */
  readonly packageName: string;
  readonly #main: string;

  /** @param main the path of `bin/aep.js` in `@aepkit/cli` */
  constructor(main: string) {
    this.#main = main;
    this.origin = findOrigin(main);
    this.packageName = findPackageName(main);
  }

  /** Whether a copy of any version is installed. */
  get hasCopy(): boolean {
    return readInstalledMain() !== undefined && existsSync(installPaths().node);
  }

  /**
   * Installs a copy of this program and this Node, without ever downgrading the program.
   *
   * @throws {@link InstallationError} `copy-failed`
   */
  async installCopy(): Promise<void> {
    await wrapCopyErrors(async () => {
      await installNode();
      await installProgram(this.#main);
      await writeScript(installPaths().script);
    });
  }

  /**
   * Installs Node, which is all that hooks need besides their own copy of the hook command. A
   * program that runs from a cache is installed too, so that the user can still check and remove
   * the hooks later.
   *
   * @throws {@link InstallationError} `copy-failed`
   */
  async installForHooks(): Promise<void> {
    await (this.origin === 'cache' ? this.installCopy() : wrapCopyErrors(installNode));
  }

  /**
   * Updates whichever parts are already installed, if any.
   *
   * @throws {@link InstallationError} `copy-failed`
   */
  async renew(): Promise<void> {
    const { main, folder } = installPaths();
    if (existsSync(main)) await this.installCopy();
    else if (existsSync(folder)) await wrapCopyErrors(installNode);
  }

  /** Returns whether `aep` is on the PATH, and what {@link Installation.addCommand} would do. */
  commandStatus(): Promise<CommandStatus> {
    return readCommandStatus();
  }

  /** Returns what the user has to type for `aep`, such as `npx @aepkit/cli`. */
  async commandName(): Promise<string> {
    const { state } = await readCommandStatus();
    if (state === 'ready' || state === 'added') return 'aep';
    if (this.origin === 'cache') return this.#cachedCommand();
    if (this.origin === 'copy') return withTilde(installPaths().script);
    // npm sets this variable for `npm start` and `npx`.
    return process.env.npm_command === undefined ? 'aep' : 'npx --no-install aep';
  }

  /**
   * Puts `aep` on the PATH if it's missing, and returns its new status.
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
   * Removes the installed copy and undoes {@link Installation.addCommand}. Returns whether there
   * was a copy. If this program is running from it, it can't import anything afterwards.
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

  /** A git URL may contain a password, so this names the link in npx's cache instead. */
  #cachedCommand(): string {
    if (this.packageName === '@aepkit/cli') return 'npx @aepkit/cli';
    return withTilde(join(this.#main, '../../../../../.bin/aep'));
  }
}

function wrapCopyErrors(work: () => Promise<void>): Promise<void> {
  return wrapErrors('copy-failed', `cannot copy aepkit to ${installPaths().folder}`, work);
}
