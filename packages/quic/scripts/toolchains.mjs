// The two ways to get a Rust compiler for WebAssembly. Each is an object with these members:
//
// - `crate`: the folder that the sources must be copied to
// - `run(program, args)`: runs a program in that folder, and returns its output
// - `cargoFlags`: further arguments of `cargo build`
// - `locate(path)`: turns a path in the output of a program into one that we can open
// - `libraryNotices`: files with the licences of the standard libraries
// - `findNotice(name)`: the file with the licence of a crate that has none in its folder
import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';

export const TARGET = 'wasm32-wasip1';

/** Debian testing. The stable release has an older quinn, with known vulnerabilities. */
const SUITE = 'forky';
const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';
const APT_SOURCES = '/etc/apt/sources.list.d/debian.sources';
const DEFAULT_MIRROR = 'http://deb.debian.org/debian';
const PACKAGES = [
  'cargo',
  'clang',
  'coreutils',
  'dash',
  'librust-quinn-proto-dev',
  'libstd-rust-dev-wasm32',
  'lld',
  'wasi-libc',
];
/** The crate `ring` has C code, and only clang compiles that to WebAssembly. */
const C_COMPILER = { CC_wasm32_wasip1: 'clang' };

function run(program, args, options) {
  return execFileSync(program, args, {
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
    stdio: ['ignore', 'pipe', 'inherit'],
    ...options,
  });
}

/** Returns the cargo of rustup, or `undefined` if the target, its licence or clang is missing. */
export function findCargo(workFolder) {
  const sysroot = spawnSync('rustc', ['--print', 'sysroot'], { encoding: 'utf8' }).stdout?.trim();
  if (!sysroot || !existsSync(join(sysroot, 'lib/rustlib', TARGET))) return undefined;
  const notice = join(sysroot, 'share/doc/rust/COPYRIGHT-library.html');
  if (!existsSync(notice) || spawnSync('clang', ['--version']).status !== 0) return undefined;

  const crate = join(workFolder, 'crate');
  const env = { ...C_COMPILER, ...process.env };
  return {
    crate,
    run: (program, args) => run(program, args, { cwd: crate, env }),
    cargoFlags: [],
    locate: (path) => path,
    libraryNotices: [notice],
    findNotice: () => undefined,
  };
}

/** Whether `unpackDebian` can work. `chroot` needs root. */
export const canUnpackDebian = () => process.getuid?.() === 0 && existsSync(KEYRING);

/** Unpacks compiler and crates from Debian's packages into a folder. It installs nothing. */
export function unpackDebian(workFolder) {
  const root = join(workFolder, 'root');
  // `unpack` creates this file last.
  if (!existsSync(join(root, 'dev/null'))) unpack(download(workFolder), root);

  const env = { ...C_COMPILER, AR_wasm32_wasip1: 'ar', HOME: '/tmp', PATH: '/usr/bin:/usr/sbin' };
  const docs = join(root, 'usr/share/doc');
  return {
    crate: join(root, 'src'),
    run: (program, args) => run('chroot', [root, 'env', '-C', '/src', program, ...args], { env }),
    cargoFlags: [
      '--offline',
      '--config=source.crates-io.replace-with="debian"',
      '--config=source.debian.directory="/usr/share/cargo/registry"',
    ],
    locate: (path) => join(root, path),
    libraryNotices: [
      join(docs, 'libstd-rust-dev-wasm32/copyright'),
      join(docs, 'wasi-libc/copyright'),
    ],
    findNotice: (name) => join(docs, `librust-${name.replaceAll('_', '-')}-dev/copyright`),
  };
}

function findMirror() {
  const sources = existsSync(APT_SOURCES) ? readFileSync(APT_SOURCES, 'utf8') : '';
  return /^URIs: (\S+)/m.exec(sources)?.[1] ?? DEFAULT_MIRROR;
}

/** Downloads the packages with all that they need, and returns their files. apt verifies them. */
function download(workFolder) {
  const folder = join(workFolder, 'apt');
  const archives = join(folder, 'archives');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(join(folder, 'lists/partial'), { recursive: true });
  mkdirSync(join(archives, 'partial'), { recursive: true });
  const source = `deb [signed-by=${KEYRING}] ${findMirror()} ${SUITE} main\n`;
  writeFileSync(join(folder, 'sources.list'), source);
  // With an empty status, apt believes that nothing is installed.
  writeFileSync(join(folder, 'status'), '');

  const options = [
    `Dir::Etc::sourcelist=${folder}/sources.list`,
    'Dir::Etc::sourceparts=-',
    `Dir::State::lists=${folder}/lists`,
    `Dir::State::status=${folder}/status`,
    `Dir::Cache=${folder}`,
    'Acquire::Languages=none',
    'Acquire::Retries=5',
    'APT::Sandbox::User=root',
  ].map((option) => `-o${option}`);
  const apt = (...args) => run('apt-get', ['-qq', ...options, ...args]);
  console.error(`downloading the compiler from Debian ${SUITE} ...`);
  apt('update', '--error-on=any');
  apt('install', '--download-only', '--no-install-recommends', ...PACKAGES);
  const names = readdirSync(archives).filter((name) => name.endsWith('.deb'));
  return names.map((name) => join(archives, name));
}

function unpack(files, root) {
  console.error(`unpacking ${files.length} packages ...`);
  rmSync(root, { recursive: true, force: true });
  for (const name of ['bin', 'lib', 'lib64', 'sbin']) {
    mkdirSync(join(root, 'usr', name), { recursive: true });
    symlinkSync(`usr/${name}`, join(root, name));
  }
  const script = 'dpkg-deb --fsys-tarfile "$1" | tar -x -C "$0" --keep-directory-symlink';
  const command = ['bash', '-o', 'pipefail', '-c', script, root];
  run('xargs', ['-0', '-n1', `-P${availableParallelism()}`, ...command], {
    input: files.join('\0'),
    stdio: ['pipe', 'pipe', 'inherit'],
  });

  // An installation would create these.
  symlinkSync('gcc', join(root, 'usr/bin/cc'));
  rmSync(join(root, 'usr/bin/rust-lld'), { force: true });
  symlinkSync('lld', join(root, 'usr/bin/rust-lld'));
  for (const name of ['dev', 'tmp']) mkdirSync(join(root, name), { recursive: true });
  run('mknod', ['-m', '666', join(root, 'dev/null'), 'c', '1', '3']);
}
