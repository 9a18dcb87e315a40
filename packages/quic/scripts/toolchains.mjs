// The two ways to get a Rust compiler for WebAssembly: rustup, or Debian's packages.

/**
 * @typedef {object} Toolchain
 * @property {(program: string, args: string[]) => string} run Runs a tool and returns its output.
 * @property {string[]} libraryNotices Files with the licences of the standard libraries.
 * @property {string[]} [packages] Name and version of every Debian package that was unpacked.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';

export const TARGET = 'wasm32-wasip1';

/** Debian testing, since the crates soon outgrow the compiler of a stable release. */
const SUITE = 'forky';
const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';
const APT_SOURCES = '/etc/apt/sources.list.d/debian.sources';
const DEFAULT_MIRROR = 'http://deb.debian.org/debian';
const PACKAGES = ['cargo', 'clang', 'libstd-rust-dev-wasm32', 'lld', 'wasi-libc'];
/** The crate `ring` has C code, and only clang compiles that to WebAssembly. */
const C_COMPILER = { CC_wasm32_wasip1: 'clang' };
/** What cargo needs to reach the registry: its own settings, proxies and certificates. */
const NETWORK_VARIABLES = /^(?:CARGO_(?:HOME|HTTP_\w+|NET_\w+)|\w+_PROXY|SSL_CERT_(?:DIR|FILE))$/i;
/** What installed compilers need to find their own files, and the system's linker. */
const TOOL_VARIABLES =
  /^(?:PATH|HOME|TMPDIR|RUSTUP_\w+|\w+_wasm32_wasip1|SDKROOT|DEVELOPER_DIR|LIB|Program(?:Data|Files.*))$/i;

/**
 * Returns the matching part of our environment. The rest could change the module, as `RUSTFLAGS`
 * does, or show a secret to the crates' build scripts.
 */
function inherit(names) {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => names.test(name)));
}

function run(program, args, options) {
  return execFileSync(program, args, {
    // cargo obeys `.cargo/config.toml` in every parent folder, and anyone can write to /tmp.
    cwd: '/',
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
    stdio: ['ignore', 'pipe', 'inherit'],
    ...options,
  });
}

/** Returns rustup's toolchain, or `undefined` unless both it and clang target WebAssembly. */
export function findRustup() {
  const env = { ...C_COMPILER, ...inherit(NETWORK_VARIABLES), ...inherit(TOOL_VARIABLES) };
  const ask = (program, ...args) =>
    spawnSync(program, args, { cwd: '/', env, encoding: 'utf8' }).stdout?.trim();

  const sysroot = ask('rustc', '--print', 'sysroot');
  if (!sysroot || !existsSync(join(sysroot, 'lib/rustlib', TARGET))) return undefined;
  const notice = join(sysroot, 'share/doc/rust/COPYRIGHT-library.html');
  if (!existsSync(notice)) return undefined;
  if (!ask(env.CC_wasm32_wasip1, '--print-targets')?.includes('wasm32')) return undefined;

  return {
    run: (program, args) => run(program, args, { env }),
    libraryNotices: [notice],
  };
}

/** Whether apt is here, with the keys to verify Debian's packages. */
export const canUnpackDebian = () =>
  existsSync(KEYRING) && spawnSync('apt-get', ['--version']).status === 0;

/** Unpacks the compiler from Debian's packages. Needs no root, installs nothing. */
export function unpackDebian(workFolder) {
  const root = join(workFolder, 'root');
  const packageList = join(root, 'packages.txt');
  if (!existsSync(packageList)) {
    const files = download(workFolder);
    unpack(files, root);
    // Written last, because it marks the folder as complete.
    writeFileSync(packageList, files.map(describePackage).sort().join('\n'));
  }

  const bin = join(workFolder, 'bin');
  writeLaunchers(root, bin);
  const env = {
    ...C_COMPILER,
    ...inherit(NETWORK_VARIABLES),
    AR_wasm32_wasip1: 'ar',
    HOME: workFolder,
    PATH: bin,
  };
  const docs = join(root, 'usr/share/doc');
  return {
    run: (program, args) => run(join(bin, program), args, { env }),
    libraryNotices: [
      join(docs, 'libstd-rust-dev-wasm32/copyright'),
      join(docs, 'wasi-libc/copyright'),
    ],
    packages: readFileSync(packageList, 'utf8').split('\n'),
  };
}

/** apt names its files `name_version_architecture.deb`, with percent-encoding. */
function describePackage(file) {
  const [name, version] = decodeURIComponent(basename(file)).split('_');
  return `${name} ${version}`;
}

/**
 * Writes a shell script for each tool. The unpacked programs need a newer C library than this
 * machine may have, so they run under their own dynamic loader. They can't find their own files
 * then, and need to be told where those are.
 */
function writeLaunchers(root, bin) {
  const usr = join(root, 'usr');
  const triplet = readdirSync(join(usr, 'lib')).find((name) => name.includes('-linux-gnu'));
  const libraries = join(usr, 'lib', triplet);
  const loader = join(
    libraries,
    readdirSync(libraries).find((name) => /^ld.*\.so\.\d+$/.test(name)),
  );
  const clang = [realpathSync(join(usr, 'bin/clang')), '-no-canonical-prefixes'];
  const linkerFlags = [`--dynamic-linker=${loader}`, `-rpath=${libraries}`, '--disable-new-dtags'];
  const commands = {
    ar: [join(usr, 'bin/ar')],
    cargo: [join(usr, 'bin/cargo')],
    rustc: [join(usr, 'bin/rustc'), `--sysroot=${usr}`],
    'rust-lld': [join(usr, 'bin/lld')],
    'ld.lld': [join(usr, 'bin/ld.lld')],
    clang: [...clang, '-fintegrated-cc1', `--sysroot=${usr}`],
    // Links the build scripts of crates, which run on this machine.
    cc: [
      ...clang,
      `--sysroot=${root}`,
      `--ld-path=${join(bin, 'ld.lld')}`,
      ...linkerFlags.flatMap((flag) => ['-Xlinker', flag]),
    ],
  };

  mkdirSync(bin, { recursive: true });
  for (const [name, command] of Object.entries(commands)) {
    const words = [loader, '--library-path', `${libraries}:${usr}/lib`, ...command].map(quote);
    writeFileSync(join(bin, name), `#!/bin/sh\nexec ${words.join(' ')} "$@"\n`, { mode: 0o755 });
  }
}

const quote = (word) => `'${word.replaceAll("'", String.raw`'\''`)}'`;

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
    // As root, apt would download as `_apt`, who can't write to our folder.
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
}
