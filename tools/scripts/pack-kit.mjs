// `npm run pack:kit -- [NAME…]`: packs those packages, or the whole kit, with all that they need
// from this workspace. It writes to `vendor` in the folder where you ran it, and prints how to
// install them.
import { execSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';

import { getPackages } from '@manypkg/get-packages';

import { KIT } from '../eslint-config/src/layers.mjs';
import { withCommonJsTypes } from './commonjs-types.mjs';

const ROOT = join(import.meta.dirname, '../..');

const { packages } = await getPackages(ROOT);
/** Includes some that we don't publish, so that a project can still embed the monitor. */
const packable = new Map(
  packages
    .filter(({ packageJson }) => packageJson.files !== undefined)
    .map((each) => [each.packageJson.name, each]),
);

function withDependencies(names) {
  const wanted = new Set(names.map((name) => name.replace(/^(?:@aepkit\/)?/, '@aepkit/')));
  // The loop also visits the names that it adds.
  for (const name of wanted) {
    if (!packable.has(name)) {
      throw new Error(`there is no package ${name}. docs/kit/packages.md lists them`);
    }
    for (const needed of Object.keys(packable.get(name).packageJson.dependencies ?? {})) {
      if (packable.has(needed)) wanted.add(needed);
    }
  }
  return [...wanted].map((name) => packable.get(name));
}

/**
 * pnpm would look for a dependency in the registry, where ours don't exist yet. As peers, they
 * resolve to the other tarballs of the install line, with any package manager and no overrides.
 */
function toManifest({ scripts: _scripts, devDependencies: _development, ...manifest }) {
  const dependencies = { ...manifest.dependencies };
  const peerDependencies = { ...manifest.peerDependencies };
  for (const name of Object.keys({ ...dependencies, ...peerDependencies })) {
    if (!packable.has(name)) continue;
    Reflect.deleteProperty(dependencies, name);
    peerDependencies[name] = packable.get(name).packageJson.version;
  }
  return { ...withCommonJsTypes(manifest), dependencies, peerDependencies };
}

/** Returns the folder of the tarballs. */
function pack(chosen, workFolder) {
  const copies = chosen.map(({ dir, packageJson }, index) => {
    const copy = join(workFolder, String(index));
    for (const part of packageJson.files.filter((name) => existsSync(join(dir, name)))) {
      cpSync(join(dir, part), join(copy, part), { recursive: true });
    }
    cpSync(join(ROOT, 'LICENSE'), join(copy, 'LICENSE'));
    writeFileSync(
      join(copy, 'package.json'),
      JSON.stringify(toManifest(packageJson), undefined, 2),
    );
    return `../${index}`;
  });
  const tarballs = join(workFolder, 'tarballs');
  mkdirSync(tarballs);
  execSync(`npm pack --loglevel=error ${copies.join(' ')}`, { cwd: tarballs });
  return tarballs;
}

/** A lockfile pins the content of each path, so a new build needs a new folder. */
function nameFolder(tarballs) {
  const hash = createHash('sha256');
  for (const name of readdirSync(tarballs)) hash.update(readFileSync(join(tarballs, name)));
  return `aepkit-${hash.digest('hex').slice(0, 8)}`;
}

function formatArguments(folder, project) {
  const path = relative(ROOT, project) === '' ? folder : `./${relative(project, folder)}`;
  // The shells of Windows don't expand wildcards.
  if (process.platform === 'win32') {
    return readdirSync(folder)
      .map((name) => `"${path}/${name}"`)
      .join(' ');
  }
  return `${path.replace(/[^\w./-]/gu, '\\$&')}/*.tgz`;
}

const workFolder = mkdtempSync(join(tmpdir(), 'aepkit-pack-'));
try {
  const names = process.argv.slice(2);
  const chosen = withDependencies(
    names.length > 0 ? names : KIT.flatMap((layer) => layer.packages),
  );
  const tarballs = pack(chosen, workFolder);
  const project = process.env.INIT_CWD ?? process.cwd();
  const folder = join(project, 'vendor', nameFolder(tarballs));
  cpSync(tarballs, folder, { recursive: true });
  const files = formatArguments(folder, project);
  console.log(
    `\nPacked. In your project, run one of these:\n\n  npm install ${files}\n  pnpm add ${files}`,
  );
} catch (error) {
  console.error(`cannot pack: ${error.message}`);
  process.exitCode = 1;
} finally {
  rmSync(workFolder, { recursive: true, force: true });
}
