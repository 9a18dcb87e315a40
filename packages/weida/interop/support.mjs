import { join } from 'node:path';

import { launch, tempDir } from '@aepkit/testkit';
import { hasQuic } from '@aepkit/testkit/quic';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { beforeAll, expect, inject, onTestFinished } from 'vitest';

import { launchNodePeer, launchRustPeer } from './peers.mjs';

const programs = inject('weidaPrograms');

/** Skips a file's tests without cargo or the QUIC module. In CI, it fails them instead. */
export function needsRust() {
  needs('Unix sockets');
  const isReady = programs !== undefined && hasQuic;
  const reason = 'needs cargo, from https://rustup.rs, and npm run build:quic';
  if (process.env.CI) beforeAll(() => void expect(isReady, reason).toBe(true));
  else skipUnless(isReady, reason);
}

export function killAfterTest(program) {
  onTestFinished(() => program.stop('SIGKILL'));
  return program;
}

/** Starts a peer on the implementation `Rust` or `aepkit`. */
export const startPeer = (name, env) =>
  killAfterTest(name === 'Rust' ? launchRustPeer(programs, env) : launchNodePeer(env));

/** Starts the `weida` command that comes with the crate. */
export const startWeida = (args, input) =>
  killAfterTest(launch(join(programs, 'weida'), { args, input }));

/** Returns an unused path, which is removed after the test. */
export async function newPath() {
  const folder = await tempDir();
  onTestFinished(folder.remove);
  return folder.file('a');
}

/** Repeats a command until its result passes the assertion that follows. */
export const eventually = (peer, command) =>
  expect.poll(() => peer.run(command), { timeout: 60_000 });
