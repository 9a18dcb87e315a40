import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { dirname, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

import { createSecret } from '@aepkit/access/internal';
import { writeOwnerToken } from '@aepkit/access/internal/owner-token';
import { spoolFolder } from '@aepkit/agents/folders';
import { createHookProof, hookKeyFile, PROOF_HEADER } from '@aepkit/agents/hook-client/protocol';
import type { Host } from '@aepkit/commands';
import {
  type RunningCommand,
  startInProcess,
  type TestHostOptions,
} from '@aepkit/commands/testing';
import { dataFolder, settingsFile } from '@aepkit/config/internal/folders';
import { type Exit, type Launched, launchNode } from '@aepkit/testkit';
import { borrowEnv, cleanEnv } from '@aepkit/testkit/commands';

import { createContext, runAep } from '../src/program.js';

export const bin = fileURLToPath(new URL('../bin/aep.js', import.meta.url));

const ANY_USER = { platform: process.platform, env: {}, home: resolve('/home') };

/** Places of aepkit on this system, relative to the home folder. */
export const DATA = relative(ANY_USER.home, dataFolder(ANY_USER));
export const SETTINGS = relative(ANY_USER.home, settingsFile(ANY_USER));
export const SPOOL = relative(ANY_USER.home, spoolFolder(ANY_USER) ?? '');

export interface Aep {
  /**
   * Runs `aep` in this process, which is much cheaper than `run`. Use it unless the process is the
   * subject, or the command runs a server or a hook.
   */
  call(args: readonly string[], options?: TestHostOptions): RunningCommand['exit'];
  /** Starts `aep`. */
  start(args: readonly string[], env?: Readonly<Record<string, string>>, cwd?: string): Launched;
  /** Runs `aep` as a process until it ends. */
  run(
    args: readonly string[],
    options?: { input?: string | Uint8Array; env?: Readonly<Record<string, string>> },
  ): Promise<Exit>;
}

/** Returns functions that run `aep` with this home folder. */
export function aepIn(home: string): Aep {
  return {
    async call(args, options) {
      using borrowed = borrowEnv(cleanEnv(home, options?.env));
      const main = (host: Host) => runAep(createContext(host), args);
      return await startInProcess(main, { input: '', ...options, env: borrowed.env }).exit;
    },
    start: (args, env, cwd) =>
      launchNode(bin, { args, env: cleanEnv(home, env), ...(cwd === undefined ? {} : { cwd }) }),
    run: (args, { input = '', env } = {}) =>
      launchNode(bin, { args, input, env: cleanEnv(home, env) }).exit,
  };
}

/** Starts `aep monitor`, and returns its URL. Tests can read its metadata without a token. */
export async function startMonitor(
  aep: Aep,
  args: readonly string[] = [],
  env: Readonly<Record<string, string>> = {},
): Promise<{ url: string; port: string; process: Launched }> {
  const flags = ['--port', '0', '--log-level', 'error'];
  if (!args.includes('--local-read')) flags.push('--local-read', 'metadata');
  const process = aep.start(['monitor', ...flags, ...args], env);
  const match = await process.output(/ready at (http:\/\/127\.0\.0\.1:(\d+))/);
  return { url: match[1] ?? '', port: match[2] ?? '', process };
}

/** Server that hook commands accept as the monitor of their user. */
export interface FakeMonitor extends AsyncDisposable {
  readonly url: string;
  /** Everything that it received, including proofs. */
  readonly got: string[];
}

/**
 * Answers a hook command that asks for a proof, although it is not the monitor that has the key.
 */
export type Stranger = (socket: Socket, request: string, key: string) => void;

/** Returns the answer of a monitor to a hook command that asks for a proof. */
export function proofFor(request: string, secret: string): string {
  const [, host = '', nonce = ''] = /\r\nhost: (\S+)\r\naep-proof: (\S+) /.exec(request) ?? [];
  return `HTTP/1.1 204 No Content\r\n${PROOF_HEADER}: ${createHookProof({ secret, host, nonce }).response}\r\n\r\n`;
}

/**
 * Listens on a port, leaves a key as a monitor does, proves it to hook commands, and then answers
 * each call.
 *
 * @param asked answers instead of the proof, like another user on the port of the monitor
 */
export async function fakeMonitor(
  home: string,
  answer: (socket: Socket) => void,
  asked?: Stranger,
): Promise<FakeMonitor> {
  const key = createSecret();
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
