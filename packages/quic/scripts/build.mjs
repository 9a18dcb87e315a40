// `npm run build:quic`: compiles the crate in `rust` to `wasm/quinn.wasm`. It needs no installed
// package, and runs on Node 20.
//
//   --force            build even if the sources have not changed, to use a newer compiler.
//   --work-dir FOLDER  keep the compiler and its output there, so that the next build is quick.
//
// It uses rustup if that has the target, and otherwise downloads 350 MB of packages from Debian
// testing, which is how releases are built. Ubuntu needs a recent `debian-archive-keyring` for
// that: the keys in 22.04 are too old.
//
// cargo gets your variables for proxies and certificates, but not others, such as RUSTFLAGS. To use
// a mirror of crates.io, set CARGO_HOME to the folder with your config.toml. To update the crates,
// run `cargo update` in `rust`, review the difference, and build. A test then gives you the new
// value for SOURCES_HASH.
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
const ADVICE = `
If a download failed, run npm run build:quic again. Otherwise, do one of these:
- Build in a container, from the top folder of this clone:
    docker run --rm -v "$PWD:/src" -w /src node:24-bookworm npm run build:quic
- Install rustup and a clang that targets wasm32, then run:
    rustup target add ${TARGET} && npm run build:quic
  Apple's clang doesn't, so on a Mac, first run:
    brew install llvm && export PATH="$(brew --prefix llvm)/bin:$PATH"`;

function findToolchain(workFolder) {
  const rustup = findRustup();
  if (rustup !== undefined) return rustup;
  if (canUnpackDebian()) return unpackDebian(workFolder);
  throw new Error('no compiler for WebAssembly was found');
}

/** Returns the path of the module, and the crates that the build used. */
function compile(toolchain, workFolder) {
  const crate = join(workFolder, 'crate');
  for (const name of ['Cargo.toml', 'Cargo.lock', 'src']) {
    rmSync(join(crate, name), { recursive: true, force: true });
    cpSync(join(SOURCES, name), join(crate, name), { recursive: true });
  }
  // Panic messages contain source paths, which would name the folders of whoever built the module.
  const remaps = [`${homedir()}=/home`, `${workFolder}=/build`];
  if (process.env.CARGO_HOME) remaps.push(`${process.env.CARGO_HOME}=/cargo`);
  const rustFlags = remaps.map((remap) => `--remap-path-prefix=${remap}`);
  const flags = [
    '--locked',
    '--release',
    `--target=${TARGET}`,
    `--manifest-path=${join(crate, 'Cargo.toml')}`,
    `--config=build.rustflags=${JSON.stringify(rustFlags)}`,
    '--message-format=json-render-diagnostics',
  ];
  const artifacts = toolchain
    .run('cargo', ['build', ...flags])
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
    crates: [...crates.values()].sort((a, b) => a.name.localeCompare(b.name)),
  };
}

function formatNotice(title, files) {
  const found = files.filter((file) => existsSync(file));
  if (found.length === 0) throw new Error(`the licence of ${title} is missing`);
  const texts = found.map((file) => readFileSync(file, 'utf8').trim());
  return `${[title, ...texts].join('\n\n')}\n`;
}

function collectNotices(toolchain, crates) {
  const notices = crates.map(({ name, version, folder }) => {
    const names = readdirSync(folder).filter((file) => /^(?:licen[cs]e|copyright)/i.test(file));
    const files = names.sort().map((file) => join(folder, file));
    return formatNotice(`${name} ${version}`, files);
  });
  notices.push(formatNotice('the standard libraries', toolchain.libraryNotices));
  return notices.join('\n----\n\n');
}

function build(workFolder, target) {
  const sources = hashSources();
  const toolchain = findToolchain(workFolder);
  const { module, crates } = compile(toolchain, workFolder);
  const record = {
    sources,
    rustc: toolchain.run('rustc', ['--version']).trim(),
    crates: crates.map(({ name, version }) => `${name} ${version}`),
    debianPackages: toolchain.packages,
  };
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target, { recursive: true });
  writeFileSync(join(target, 'quinn.wasm'), readFileSync(module));
  cpSync(join(SOURCES, 'Cargo.lock'), join(target, 'Cargo.lock'));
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
  console.error(`cannot build QUIC: ${error.message}\n${ADVICE}`);
  process.exitCode = 1;
}
