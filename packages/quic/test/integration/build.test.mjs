import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { launchNode, tempDir } from '@aepkit/testkit';
import { describeQuic } from '@aepkit/testkit/quic';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { isCurrent, OUTPUT, SOURCES } from '../../scripts/sources.mjs';

// CI builds the module. If that fails, it must not pass by skipping all tests of QUIC.
const describeModule = process.env.AEPKIT_NEEDS_QUIC ? describe : describeQuic;

describeModule('the WebAssembly module', () => {
  it('module was built from the current sources. If not, run npm run build:quic', () => {
    expect(isCurrent()).toBe(true);
  });

  it('module comes with the licence of every crate', () => {
    const { crates } = JSON.parse(readFileSync(join(OUTPUT, 'build.json'), 'utf8'));
    const notices = readFileSync(join(OUTPUT, 'licenses.txt'), 'utf8').split('\n');
    expect(crates).toContainEqual(expect.stringMatching(/^quinn-proto \d/));
    expect(crates.filter((crate) => !notices.includes(crate))).toEqual([]);
  });

  it('module has only crates of the committed lock file, and comes with a copy of it', () => {
    const { crates } = JSON.parse(readFileSync(join(OUTPUT, 'build.json'), 'utf8'));
    const lock = readFileSync(join(OUTPUT, 'Cargo.lock'), 'utf8');
    const locked = [...lock.matchAll(/^name = "(.+)"\nversion = "(.+)"$/gm)];
    expect(locked.map(([, name, version]) => `${name} ${version}`)).toEqual(
      expect.arrayContaining(crates),
    );
    expect(lock).toBe(readFileSync(join(SOURCES, 'Cargo.lock'), 'utf8'));
  });

  it('module names no folder of whoever built it', () => {
    const module = readFileSync(join(OUTPUT, 'quinn.wasm'), 'latin1');
    expect(module.includes('/aepkit-quic-')).toBe(false);
  });
});

describe('a build with rustup', () => {
  needs('sh');

  /** Builds with stand-ins. Their cargo prints its arguments and environment, and fails. */
  async function build(clangTargets, variables) {
    await using folder = await tempDir();
    mkdirSync(folder.file('lib/rustlib/wasm32-wasip1'), { recursive: true });
    mkdirSync(folder.file('share/doc/rust'), { recursive: true });
    writeFileSync(folder.file('share/doc/rust/COPYRIGHT-library.html'), '');
    const scripts = {
      rustc: `echo '${folder.path}'`,
      clang: `echo ${clangTargets}`,
      cargo: 'echo "cargo got $*" >&2; export -p >&2; exit 1',
    };
    for (const [name, script] of Object.entries(scripts)) {
      writeFileSync(folder.file(name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    }
    const options = { args: ['--force'], env: { ...variables, PATH: folder.path } };
    return await launchNode(join(import.meta.dirname, '../../scripts/build.mjs'), options).exit;
  }

  it("build doesn't use a clang that can't target wasm32, and says what to do", async () => {
    const { code, stderr } = await build('aarch64 x86-64');
    expect(code).toBe(1);
    expect(stderr).toMatch(/no compiler[^]*docker run/);
  });

  it('build asks for the locked crates, and says what to do if cargo fails', async () => {
    expect((await build('wasm32')).stderr).toMatch(/cargo got .*--locked[^]*docker run/);
  });

  it('build gives cargo the proxy, but neither tokens nor compiler flags', async () => {
    const { stderr } = await build('wasm32', {
      https_proxy: 'proxy.example',
      CARGO_REGISTRY_TOKEN: 'withheld',
      RUSTFLAGS: 'withheld',
    });
    expect(stderr).toContain('proxy.example');
    expect(stderr).not.toContain('withheld');
  });
});
