// `npm run build:quic`: compiles the crate in `rust` to `wasm/quinn.wasm`. It needs no installed
// package, and runs on Node 20.
//
//   --force            build even if the sources have not changed, to get newer crates.
//   --work-dir FOLDER  keep the compiler and its output there, so that the next build is quick.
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
import { homedir, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';

import { hashSources, isCurrent, OUTPUT, SOURCES } from './sources.mjs';
import { canUnpackDebian, findRustup, TARGET, unpackDebian } from './toolchains.mjs';

const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'aepkit/quic');

function findToolchain(workFolder) {
  const rustup = findRustup();
  if (rustup !== undefined) return rustup;
  if (canUnpackDebian()) return unpackDebian(workFolder);
  throw new Error(
    [
      'no compiler found. Do one of these, then run npm run build:quic again:',
      '- On Ubuntu: sudo apt install debian-archive-keyring',
      `- Install clang and rustup, and run: rustup target add ${TARGET}`,
      '- Or build in a container, from the root of this clone:',
      '  docker run --rm -v "$PWD:/src" -w /src node:24-bookworm npm run build:quic',
    ].join('\n'),
  );
}

/** Returns the paths of the module and its lock file, and the crates that the build used. */
function compile(toolchain, workFolder) {
  const crate = join(workFolder, 'crate');
  for (const name of ['Cargo.toml', 'Cargo.lock', 'src']) {
    rmSync(join(crate, name), { recursive: true, force: true });
  }
  for (const name of ['Cargo.toml', 'src']) {
    cpSync(join(SOURCES, name), join(crate, name), { recursive: true });
  }
  // Panic messages contain source paths, which would name the folders of whoever built the module.
  const remaps = [`${homedir()}=/home`, `${workFolder}=/build`];
  const rustFlags = remaps.map((remap) => `--remap-path-prefix=${remap}`);
  const flags = [
    '--release',
    `--target=${TARGET}`,
    `--manifest-path=${join(crate, 'Cargo.toml')}`,
    `--config=build.rustflags=${JSON.stringify(rustFlags)}`,
    '--message-format=json-render-diagnostics',
  ];
  const artifacts = toolchain
    .run('cargo', ['build', ...flags, ...toolchain.cargoFlags])
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .filter(({ reason }) => reason === 'compiler-artifact');

  const ours = artifacts.find(({ target }) => target.kind.includes('cdylib'));
  const crates = new Map();
  for (const { package_id: id, manifest_path: manifest } of artifacts) {
    if (id === ours.package_id) continue;
    const [, name, version] = /#(.+)@(.+)$/.exec(id);
    crates.set(id, { name, version, folder: dirname(manifest) });
  }
  return {
    module: ours.filenames.find((path) => path.endsWith('.wasm')),
    lockFile: join(crate, 'Cargo.lock'),
    crates: [...crates.values()].sort((a, b) => a.name.localeCompare(b.name)),
  };
}

/** Debian's crates have a sentence in place of a checksum, which `cargo audit` can't parse. */
function readLockFile(path) {
  return readFileSync(path, 'utf8').replace(/^checksum = "(?![\da-f]{64}").*\n/gm, '');
}

function formatNotice(title, files) {
  const found = files.filter((file) => file !== undefined && existsSync(file));
  if (found.length === 0) throw new Error(`the licence of ${title} is missing`);
  const texts = found.map((file) => readFileSync(file, 'utf8').trim());
  return `${[title, ...texts].join('\n\n')}\n`;
}

function collectNotices(toolchain, crates) {
  const notices = crates.map(({ name, version, folder }) => {
    const names = readdirSync(folder).filter((file) => /^(?:licen[cs]e|copyright)/i.test(file));
    const own = names.sort().map((file) => join(folder, file));
    const files = own.filter((file) => existsSync(file));
    return formatNotice(
      `${name} ${version}`,
      files.length > 0 ? files : [toolchain.findNotice(name)],
    );
  });
  notices.push(formatNotice('the standard libraries', toolchain.libraryNotices));
  return notices.join('\n----\n\n');
}

function build(workFolder, target) {
  const sources = hashSources();
  const toolchain = findToolchain(workFolder);
  const { module, lockFile, crates } = compile(toolchain, workFolder);
  const record = {
    sources,
    rustc: toolchain.run('rustc', ['--version']).trim(),
    crates: crates.map(({ name, version }) => `${name} ${version}`),
    debianPackages: toolchain.packages,
  };
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target, { recursive: true });
  writeFileSync(join(target, 'quinn.wasm'), readFileSync(module));
  writeFileSync(join(target, 'Cargo.lock'), readLockFile(lockFile));
  writeFileSync(join(target, 'licenses.txt'), collectNotices(toolchain, crates));
  // This file comes last, because it marks the build as complete.
  writeFileSync(join(target, 'build.json'), `${JSON.stringify(record, undefined, 2)}\n`);
}

function main() {
  const { values } = parseArgs({
    options: { force: { type: 'boolean' }, 'work-dir': { type: 'string' } },
  });
  if (!values.force && isCurrent()) return;

  const cached = join(CACHE, hashSources());
  if (values.force || !isCurrent(cached)) {
    const kept = values['work-dir'];
    const workFolder = kept ?? mkdtempSync(join(tmpdir(), 'aepkit-quic-'));
    try {
      build(resolve(workFolder), cached);
    } finally {
      if (kept === undefined) rmSync(workFolder, { recursive: true, force: true });
    }
  }
  rmSync(OUTPUT, { recursive: true, force: true });
  cpSync(cached, OUTPUT, { recursive: true });
}

try {
  main();
  console.error(`${join(OUTPUT, 'quinn.wasm')} is up to date`);
} catch (error) {
  console.error(`cannot build QUIC: ${error.message}`);
  process.exitCode = 1;
}
