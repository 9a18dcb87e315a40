// Entry `@aepkit/testkit/commands`: helpers for tests of the `aep` command.
import './home-guard.js';

import { once } from 'node:events';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { dirname, join } from 'node:path';

import { vi } from 'vitest';

import type { TempDir } from './process.js';

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the variables that replace the settings of this machine with those of a home folder. */
export function cleanEnv(home: string, more: Environment = {}): Record<string, string | undefined> {
  const cleared = Object.keys(process.env)
    .filter((name) => /^(AEP|XDG|CLAUDE_CODE)_|^(CI|ZDOTDIR|npm_command)$|_(DIR|HOME)$/.test(name))
    .map((name) => [name, undefined] as const);
  const own = { HOME: home, USERPROFILE: home, NO_COLOR: '1', BROWSER: 'none' };
  return { ...Object.fromEntries(cleared), ...own, ...more };
}

const borrowers = new Set<object>();

/** Runs after each file, since a leftover borrower would keep the next file's variables set. */
export function forgetBorrowers(): void {
  borrowers.clear();
}

/**
 * Applies variables to this process, for libraries that read `process.env` themselves. They replace
 * those of the last call. The original ones return once every result has been disposed of.
 */
export function borrowEnv(variables: Environment): Disposable & { readonly env: Environment } {
  vi.unstubAllEnvs();
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  const borrower = {
    env: { ...process.env },
    [Symbol.dispose]() {
      if (borrowers.delete(borrower) && borrowers.size === 0) vi.unstubAllEnvs();
    },
  };
  borrowers.add(borrower);
  return borrower;
}

/** Splits output into its non-empty lines. */
export function lines(text: string): string[] {
  return text.split('\n').filter((line) => line !== '');
}

/** Writes files into a home folder. Those in `bin` are executable. */
export async function writeFiles(
  home: TempDir,
  files: Readonly<Record<string, string>>,
): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(home.file(name)), { recursive: true });
    await writeFile(home.file(name), text, { mode: name.startsWith('bin/') ? 0o755 : 0o600 });
  }
}

/** Starts a server that accepts connections and never answers. */
export async function silentServer(): Promise<AsyncDisposable & { readonly url: string }> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => void sockets.add(socket.on('error', () => undefined)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/** Returns the content of all files below a folder, by path. */
export async function treeOf(root: string): Promise<Map<string, string>> {
  const tree = new Map<string, string>();
  for (const entry of await readdir(root, { recursive: true, withFileTypes: true })) {
    if (entry.isFile()) {
      tree.set(
        join(entry.parentPath, entry.name).slice(root.length + 1),
        (await readFile(join(entry.parentPath, entry.name))).toString('latin1'),
      );
    }
  }
  return new Map([...tree].sort(([a], [b]) => (a < b ? -1 : 1)));
}
