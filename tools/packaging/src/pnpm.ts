import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { REAL_HOME_ENV } from '@aepkit/testkit/home';

import { command, type CommandOptions, retry, succeed } from './command.js';
import { readManifest, ROOT } from './workspace.js';

/** Runs the `pnpm` that started the tests, or a new one if vitest was started directly. */
export async function pnpm(args: readonly string[], where: CommandOptions): Promise<string> {
  const options = { env: REAL_HOME_ENV, ...where };
  const found = await command('pnpm', ['--version'], { ...options, cwd: ROOT }).catch(
    () => undefined,
  );
  if (found?.code === 0) return succeed('pnpm', args, options);

  const { packageManager = 'pnpm' } = readManifest(ROOT);
  return succeed('npx', ['--yes', '--prefer-offline', packageManager, ...args], options);
}

/** Installs the dependencies of a project that has no lockfile. */
export async function installProject(folder: string): Promise<void> {
  const args = ['install', '--prefer-offline', '--ignore-scripts', '--no-frozen-lockfile'];
  await retry(() => pnpm(args, { cwd: folder, timeoutMs: 180_000 }));
}

/** Installs packages into a new folder. pnpm keeps them in its store for the next run. */
export async function download(
  folder: string,
  dependencies: Readonly<Record<string, string>>,
): Promise<void> {
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ dependencies }));
  // This file keeps the folder out of the lab's workspace.
  writeFileSync(join(folder, 'pnpm-workspace.yaml'), 'pmOnFail: ignore\n');
  await installProject(folder);
}
