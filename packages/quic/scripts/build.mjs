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
import { canUnpackDebian, findCargo, TARGET, unpackDebian } from './toolchains.mjs';

const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'aepkit/quic');

function findToolchain(workFolder) {
  const cargo = findCargo(workFolder);
  if (cargo !== undefined) return cargo;
  if (canUnpackDebian()) return unpackDebian(workFolder);
  throw new Error(
    `there is no compiler. Install clang and run "rustup target add ${TARGET}", or run this as root on Debian`,
  );
}

/** Returns the path of the module, and the crates that went into it or into its build. */
function compile(toolchain) {
  for (const name of ['Cargo.toml', 'Cargo.lock', 'src']) {
    rmSync(join(toolchain.crate, name), { recursive: true, force: true });
  }
  for (const name of ['Cargo.toml', 'src']) {
    cpSync(join(SOURCES, name), join(toolchain.crate, name), { recursive: true });
  }
  const flags = ['--release', `--target=${TARGET}`, '--message-format=json-render-diagnostics'];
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
    crates.set(id, { name, version, folder: dirname(toolchain.locate(manifest)) });
  }
  return {
    module: toolchain.locate(ours.filenames.find((path) => path.endsWith('.wasm'))),
    crates: [...crates.values()].sort((a, b) => a.name.localeCompare(b.name)),
  };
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
  const { module, crates } = compile(toolchain);
  const record = {
    sources,
    rustc: toolchain.run('rustc', ['--version']).trim(),
    crates: crates.map(({ name, version }) => `${name} ${version}`),
  };
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target, { recursive: true });
  writeFileSync(join(target, 'quinn.wasm'), readFileSync(module));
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
