import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { dirname, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

import { createOwnerToken, writeOwnerToken } from '@aepkit/access/owner-token';
import { dataFolder, settingsFile, spoolFolder } from '@aepkit/config/folders';
import { createHookProof, hookKeyFile, PROOF_HEADER } from '@aepkit/hook-client/protocol';
import { type Exit, type Launched, launchNode } from '@aepkit/testkit';

export const bin = fileURLToPath(new URL('../bin/aep.js', import.meta.url));

const ANY_USER = { platform: process.platform, env: {}, home: resolve('/home') };

/** Places of aepkit on this system, relative to the home folder. */
export const DATA = relative(ANY_USER.home, dataFolder(ANY_USER));
export const SETTINGS = relative(ANY_USER.home, settingsFile(ANY_USER));
export const SPOOL = relative(ANY_USER.home, spoolFolder(ANY_USER) ?? '');

/** Environment without the settings of this machine. */
export function cleanEnv(
  home: string,
  more: Readonly<Record<string, string>> = {},
): Record<string, string | undefined> {
  const cleared = Object.fromEntries(
    Object.keys(process.env)
      .filter((name) =>
        /^(AEP|XDG|CLAUDE_CODE)_|^(CI|ZDOTDIR|npm_command)$|_(DIR|HOME)$/.test(name),
      )
      .map((name) => [name, undefined]),
  );
  return { ...cleared, HOME: home, USERPROFILE: home, NO_COLOR: '1', BROWSER: 'none', ...more };
}

export interface Aep {
  /** Starts `aep`. */
  start(args: readonly string[], env?: Readonly<Record<string, string>>, cwd?: string): Launched;
  /** Runs `aep` until it ends. */
  run(
    args: readonly string[],
    options?: { input?: string | Uint8Array; env?: Readonly<Record<string, string>> },
  ): Promise<Exit>;
}

/** Returns functions that run `aep` with this home folder. */
export function aepIn(home: string): Aep {
  return {
    start: (args, env, cwd) =>
      launchNode(bin, { args, env: cleanEnv(home, env), ...(cwd === undefined ? {} : { cwd }) }),
    run: (args, { input = '', env } = {}) =>
      launchNode(bin, { args, input, env: cleanEnv(home, env) }).exit,
  };
}

/** Starts a collector with `aep collector`. Returns its URL. */
export async function startCollector(
  aep: Aep,
  args: readonly string[] = [],
  env: Readonly<Record<string, string>> = {},
): Promise<{ url: string; port: string; process: Launched }> {
  const process = aep.start(['collector', '--port', '0', '--log-level', 'error', ...args], env);
  const match = await process.output(/ready at (http:\/\/127\.0\.0\.1:(\d+))/);
  return { url: match[1] ?? '', port: match[2] ?? '', process };
}

export function lines(text: string): string[] {
  return text.split('\n').filter((line) => line !== '');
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

/** Server that hook commands accept as the collector of their user. */
export interface FakeCollector extends AsyncDisposable {
  readonly url: string;
  /** Everything that it received, including proofs. */
  readonly got: string[];
}

/**
 * Answers a hook command that asks for a proof, although it is not the collector that has the key.
 */
export type Stranger = (socket: Socket, request: string, key: string) => void;

/** Returns the answer of a collector to a hook command that asks for a proof. */
export function proofFor(request: string, secret: string): string {
  const [, host = '', nonce = ''] = /\r\nhost: (\S+)\r\naep-proof: (\S+) /.exec(request) ?? [];
  return `HTTP/1.1 204 No Content\r\n${PROOF_HEADER}: ${createHookProof({ secret, host, nonce }).response}\r\n\r\n`;
}

/**
 * Listens on a port, leaves a key as a collector does, proves it to hook commands, and then answers
 * each call.
 *
 * @param asked answers instead of the proof, like another user on the port of the collector
 */
export async function fakeCollector(
  home: string,
  answer: (socket: Socket) => void,
  asked?: Stranger,
): Promise<FakeCollector> {
  const key = createOwnerToken();
  const got: string[] = [];
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on('error', () => undefined));
    socket.on('data', (chunk) => {
      const text = chunk.toString();
      got.push(text);
      if (!text.includes(`\r\n${PROOF_HEADER}: `)) answer(socket);
      else if (asked === undefined) socket.write(proofFor(text, key));
      else asked(socket, text, key);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const url = `http://127.0.0.1:${port}`;
  const file = hookKeyFile(new URL(url), { platform: process.platform, env: {}, home });
  await mkdir(dirname(file), { recursive: true });
  await writeOwnerToken(file, { url, token: key, pid: process.pid });
  return {
    url,
    got,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
