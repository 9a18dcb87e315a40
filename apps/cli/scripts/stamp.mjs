// Decides whether to skip the install or the build. Runs on Node 18, without any dependency.
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** What a package holds besides the inputs of its build. Anything else counts as an input. */
const NOT_INPUTS = new Set(['dist', 'node_modules', 'recordings', 'slow', 'test']);
/** pnpm's record of the versions that it installed last. */
const INSTALLED_LOCKFILE = 'node_modules/.pnpm/lock.yaml';

/**
 * Runs `work`, unless the step's inputs and outputs are exactly as its last successful run left
 * them. The stamp covers the outputs too, because turbo and pnpm write to the same folders without
 * knowing about it.
 *
 * @param step the result of {@link installStep} or {@link buildStep}
 */
export async function runUnlessCurrent(step, work) {
  const { stampFile, hashInputs, hashOutputs } = step;
  const stamp = readText(stampFile);
  if (stamp !== undefined && stamp === `${hashInputs()} ${hashOutputs()}\n`) return;
  await runAndStamp(step, work);
}

/** Runs `work`, and marks the step as current unless it throws. */
export async function runAndStamp({ stampFile, hashInputs, hashOutputs }, work) {
  // Hashed before the work starts, so that a file saved in the meantime counts as changed.
  const inputs = hashInputs();
  rmSync(stampFile, { force: true });
  await work();
  mkdirSync(dirname(stampFile), { recursive: true });
  writeFileSync(stampFile, `${inputs} ${hashOutputs()}\n`);
}

/** Whether pnpm started this script, rather than npm or a shell. */
export function isRunByPnpm({ npm_execpath: runner = '' }) {
  return basename(runner).startsWith('pnpm');
}

/**
 * Whether pnpm started this script, and has installed the lockfile. It does that before every
 * script, unless it's an old version or was told not to.
 */
export function isInstalledByPnpm(root, env) {
  if (!isRunByPnpm(env)) return false;
  return readText(join(root, INSTALLED_LOCKFILE)) === readText(join(root, 'pnpm-lock.yaml'));
}

/** Describes what `pnpm install` reads and writes in the clone at `root`. */
export function installStep(root) {
  return {
    stampFile: join(root, 'node_modules/.cache/aepkit/install.stamp'),
    // An installation contains native programs and absolute paths.
    hashInputs: () => hashFiles(listInstallInputs(root), [root, process.platform, process.arch]),
    hashOutputs() {
      const modules = [root, ...findPackages(root)].map((folder) => join(folder, 'node_modules'));
      const links = modules.flatMap(listDependencies).filter((path) => existsSync(path));
      return hashFiles([join(root, INSTALLED_LOCKFILE)], links);
    },
  };
}

/** Describes what the build reads and writes in the clone at `root`. */
export function buildStep(root) {
  return {
    stampFile: join(root, 'node_modules/.cache/aepkit/build.stamp'),
    hashInputs() {
      const configs = list(root).filter(({ name }) => name.startsWith('tsconfig'));
      const sources = findPackages(root)
        .flatMap(list)
        .filter(({ name }) => !NOT_INPUTS.has(name));
      return hashFiles([...listInstallInputs(root), ...[...configs, ...sources].flatMap(walk)]);
    },
    hashOutputs() {
      const outputs = findPackages(root).flatMap((folder) => list(join(folder, 'dist')));
      return hashFiles(outputs.flatMap(walk));
    },
  };
}

function readText(path) {
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

function listInstallInputs(root) {
  return [
    ...['pnpm-lock.yaml', 'pnpm-workspace.yaml'].map((name) => join(root, name)),
    ...[root, ...findPackages(root)].map((folder) => join(folder, 'package.json')),
  ];
}

function listDependencies(modules) {
  return list(modules)
    .flatMap((entry) => (entry.name.startsWith('@') ? list(entry.path) : entry))
    .map(({ path }) => path);
}

/** Returns the folders below `folder` that have a package.json. */
function findPackages(folder) {
  return list(folder)
    .filter(({ name, isFolder }) => isFolder && name !== 'node_modules')
    .flatMap(({ path }) => (existsSync(join(path, 'package.json')) ? path : findPackages(path)));
}

function walk({ name, path, isFolder }) {
  if (name === 'node_modules') return [];
  return isFolder ? list(path).flatMap(walk) : [path];
}

/** Lists a folder in a stable order, without hidden entries. A missing folder is empty. */
function list(folder) {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.'))
    .map((entry) => ({
      name: entry.name,
      path: join(folder, entry.name),
      isFolder: entry.isDirectory(),
    }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Hashes the paths and contents of files, and any other `facts`. Timestamps can lie. */
function hashFiles(paths, facts = []) {
  const hash = createHash('sha256').update(JSON.stringify(facts));
  // Skip symlinks to folders, which `walk` takes for files.
  for (const path of paths.filter((each) => existsSync(each) && statSync(each).isFile())) {
    const contents = readFileSync(path);
    hash.update(`\0${path}\0${contents.length}\0`).update(contents);
  }
  return hash.digest('hex');
}
