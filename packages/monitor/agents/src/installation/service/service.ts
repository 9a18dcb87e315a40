import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import type { UserEnvironment } from '@aepkit/config/internal/folders';
import { errorMessage, succeeds } from '@aepkit/utils';
import { makeFolder, replaceFile } from '@aepkit/utils/files';

import type { ProgramError } from '../errors.js';
import type { Installation } from '../installation.js';
import { installPaths } from '../paths.js';
import { runProgram } from '../programs/start.js';
import { removeFolders } from '../remove-folders.js';
import { selectVariables } from './environment.js';
import { ServiceError } from './errors.js';
import { launchd } from './launchd.js';
import type { CommandLine, ServiceManager, ServiceProgram } from './manager.js';
import { systemd } from './systemd.js';
import { taskScheduler } from './task-scheduler.js';

export interface ServiceStatus {
  readonly installed: boolean;
  readonly running: boolean;
  /** Whether it's set up to run the given copy of aepkit. */
  readonly current: boolean;
  /** The path of the service file. */
  readonly file: string;
  /** The log's path, or the command that shows it. */
  readonly log: string;
}

const COMMAND_TIMEOUT_MS = 60_000;
/** Wait up to 30 seconds for a disabled service to go away. launchd kills it after 20. */
const MAX_POLLS = 120;
const POLL_INTERVAL_MS = 250;
/** Set in the service's environment, which also marks the service file as ours. */
const MARKER = 'AEPKIT_SERVICE';

/** Returns whether this process was started by the service. */
export function isServiceProcess(): boolean {
  return process.env[MARKER] === '1';
}

export function selectManager(user: UserEnvironment): ServiceManager {
  if (user.platform === 'darwin') return launchd(user);
  return user.platform === 'win32' ? taskScheduler(user) : systemd(user);
}

/** The service that runs `aep monitor` when this user logs in, and again after a crash. */
export class Service {
  readonly #manager = selectManager({
    platform: process.platform,
    env: process.env,
    home: homedir(),
  });

  /** Call this when the monitor starts. It does nothing outside the service. */
  adaptProcess(): void {
    if (isServiceProcess()) this.#manager.adaptProcess?.();
  }

  /** The path of the service file, which may not exist. */
  get file(): string {
    return this.#manager.file;
  }

  get isInstalled(): boolean {
    return existsSync(this.file);
  }

  /** The log's path, or the command that shows it. */
  get log(): string {
    return this.#manager.log;
  }

  /** @param main the entry point that `current` checks for */
  async status(main: string = installPaths().main): Promise<ServiceStatus> {
    const { file, log, encoding } = this.#manager;
    const text = await readFile(file, encoding).catch(() => undefined);
    if (text === undefined) return { installed: false, running: false, current: false, file, log };

    const running = await this.isRunning();
    const current = text.includes(this.#manager.quote(main));
    return { installed: true, running, current, file, log };
  }

  async isRunning(): Promise<boolean> {
    const state = await runCommand(this.#manager.query).catch(() => '');
    return this.#manager.running.test(state);
  }

  /** Returns what {@link Service.install} would write, or undefined without a service manager. */
  async preview(pathVariables: readonly string[] = []): Promise<string | undefined> {
    if (!(await succeeds(runCommand(this.#manager.probe)))) return undefined;
    const { node, main } = installPaths();
    return this.#renderFile({ node, main, env: selectVariables(pathVariables) });
  }

  #renderFile(program: ServiceProgram): string {
    return this.#manager.describe({ ...program, env: { [MARKER]: '1', ...program.env } });
  }

  /**
   * Installs a copy of aepkit and writes a service file for it. Follow this with
   * {@link Service.enable} or {@link Service.register}.
   *
   * @param pathVariables additional path variables for the monitor to inherit
   * @throws {@link ServiceError} `no-manager`, `foreign-file`
   * @throws {@link InstallationError} `copy-failed`
   */
  async install(
    installation: Pick<Installation, 'installCopy'>,
    pathVariables: readonly string[] = [],
  ): Promise<void> {
    const { node, main } = installPaths();
    const wasInstalled = this.isInstalled;
    // Write the file first, so that nothing is copied if there's no service manager.
    await this.write({ node, main, env: selectVariables(pathVariables) });
    try {
      await installation.installCopy();
    } catch (error) {
      if (!wasInstalled) await rm(this.file, { force: true });
      throw error;
    }
  }

  /**
   * Writes or replaces the service file, which takes effect with {@link Service.enable}.
   *
   * @throws {@link ServiceError} `no-manager`, `foreign-file`
   */
  async write(program: ServiceProgram): Promise<void> {
    const { title, probe, file, encoding } = this.#manager;
    await runCommand(probe).catch((cause: unknown) => {
      const message = `cannot use ${title} here (${errorMessage(cause)})`;
      throw new ServiceError('no-manager', message, { cause });
    });
    await this.#rejectForeignFile();

    makeFolder(dirname(file));
    await replaceFile(file, Buffer.from(this.#renderFile(program), encoding));
  }

  /**
   * Starts the service, now and at each login.
   *
   * @throws {@link ServiceError} `command-failed`
   */
  async enable(): Promise<void> {
    const { enable, isDisableAsync = false } = this.#manager;
    for (const command of enable) {
      // Even after the service is no longer listed, its name can be taken for a moment.
      const isDone = isDisableAsync && (await pollUntil(() => succeeds(runCommand(command))));
      if (!isDone) await runCommand(command);
    }
  }

  /**
   * Stops the service and keeps it from starting at login. Windows has no graceful shutdown, so
   * stop the monitor first.
   */
  async disable(): Promise<void> {
    const { disable, isDisableAsync = false, query } = this.#manager;
    // Ignore failures, which just mean that the service wasn't enabled or running.
    for (const command of disable) await succeeds(runCommand(command));
    if (isDisableAsync) await pollUntil(async () => !(await succeeds(runCommand(query))));
  }

  /**
   * Disables the service and removes its file. Returns whether there was one.
   *
   * @throws {@link ServiceError} `foreign-file`
   */
  async remove(): Promise<boolean> {
    if (!this.isInstalled) return false;
    await this.#rejectForeignFile();
    await this.disable();
    await rm(this.file);
    await removeFolders(this.file, dirname(dirname(this.file)));
    return true;
  }

  /**
   * Starts the service at future logins but not now, so a running monitor can call this.
   *
   * @throws {@link ServiceError} `command-failed`
   */
  async register(): Promise<void> {
    for (const command of this.#manager.register) await runCommand(command);
  }

  /**
   * Removes the service without stopping it, so its own monitor can call this.
   *
   * @throws {@link ServiceError} `foreign-file`
   */
  async unregister(): Promise<void> {
    await this.#rejectForeignFile();
    for (const command of this.#manager.unregister) await succeeds(runCommand(command));
    await rm(this.file, { force: true });
  }

  /** The user may have written their own service with the same name. */
  async #rejectForeignFile(): Promise<void> {
    const { file, encoding } = this.#manager;
    if (!existsSync(file)) return;
    const text = await readFile(file, encoding);
    if (text.includes(MARKER)) return;
    throw new ServiceError('foreign-file', `aepkit did not write ${file}, so it won't change it`);
  }
}

async function pollUntil(isDone: () => Promise<boolean>): Promise<boolean> {
  for (let attempt = 0; attempt < MAX_POLLS; attempt += 1) {
    if (await isDone()) return true;
    await sleep(POLL_INTERVAL_MS);
  }
  return false;
}

async function runCommand([program, ...args]: CommandLine): Promise<string> {
  try {
    return await runProgram(program, args, { timeoutMs: COMMAND_TIMEOUT_MS });
  } catch (cause) {
    const { code, stderr, message } = cause as ProgramError;
    const [firstLine = ''] = stderr.trim().split('\n');
    const failure = firstLine === '' ? message : `${program} failed: ${firstLine}`;
    const problem = code === 'not-found' ? `${program} is not installed` : failure;
    throw new ServiceError('command-failed', problem, { cause });
  }
}
