// Installs agents from npm, each version in a folder of its own.
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';

import { writeJson } from './files.mjs';

const { AEPKIT_AGENTS, XDG_CACHE_HOME = join(homedir(), '.cache') } = process.env;
const CACHE = resolve(AEPKIT_AGENTS ?? join(XDG_CACHE_HOME, 'aepkit-e2e'));
const NPM_MS = 600_000;
/** Has the command `aep`, which agents can run as on the machine of a user. */
const AEP_FOLDER = join(import.meta.dirname, '../node_modules/.bin');

async function npm(words, cwd) {
  const { stdout } = await promisify(execFile)('npm', words, { cwd, timeout: NPM_MS });
  return stdout.trim();
}

/** Returns the newest version of a package. */
export const findLatest = (name) => npm(['view', name, 'version']);

/** Installs a version of an agent unless the cache has it. Returns the PATH to run it with. */
export async function install({ package: name, programFolder }, version) {
  const folder = join(CACHE, `${name.replace('@', '').replace('/', '-')}-${version}`);
  if (!existsSync(folder)) await installInto(folder, `${name}@${version}`);
  const programs = join(
    folder,
    'node_modules',
    programFolder === undefined ? '.bin' : join(name, programFolder),
  );
  return [dirname(process.execPath), programs, AEP_FOLDER, process.env.PATH].join(':');
}

/** The folder appears only when it is complete, so that several runs can share the cache. */
async function installInto(folder, spec) {
  console.log(`installing ${spec} in ${CACHE}`);
  mkdirSync(CACHE, { recursive: true });
  const draft = mkdtempSync(`${folder}.draft-`);
  try {
    writeJson(join(draft, 'package.json'), { private: true });
    // Install scripts put the agents' native programs in place. The last flag undoes our .npmrc.
    const flags = ['--no-fund', '--no-audit', '--ignore-scripts=false', '--no-package-lock-only'];
    await npm(['install', ...flags, spec], draft);
    if (!existsSync(folder)) renameSync(draft, folder);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
