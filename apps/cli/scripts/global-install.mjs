// Runs on Node 20, without any dependency.
import { existsSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';

const TEMPORARY_CLONE = /[\\/]_cacache[\\/]tmp[\\/]git-clone/;

/**
 * Keeps `npm install -g GIT_URL` from leaving a dead link. npm prepares its temporary clone with a
 * nested `npm install`, which inherits `-g`, and so replaces the package's folder with a link to
 * that clone. npm then unpacks through the link, and deletes the clone.
 *
 * @param {string} root the clone that npm is preparing
 * @param {NodeJS.ProcessEnv} env the variables that npm gives to `prepare`
 */
export function repairGlobalInstall(root, env) {
  // `prepare` runs in the nested install, which still needs its link, and again before packing.
  const isNested = env._PACOTE_NO_PREPARE_ !== undefined;
  if (isNested || !TEMPORARY_CLONE.test(root)) return;

  const modules = process.platform === 'win32' ? 'node_modules' : 'lib/node_modules';
  const folder = join(env.npm_config_global_prefix ?? '', modules, 'aepkit');
  if (!existsSync(folder) || realpathSync(folder) !== realpathSync(root)) return;
  unlinkSync(folder);
  mkdirSync(folder);
}
