// The terminals that aepkit starts. Each is a separate tmux server with a single pane, so it
// inherits the environment of whoever started it, can't show another session, and exits with its
// agent.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { lstat, mkdir, open, readdir, rm, rmdir } from 'node:fs/promises';
import { connect } from 'node:net';
import { join, resolve } from 'node:path';

import {
  type Environment,
  findProgram,
  ProgramError,
  runProgram,
  startProgram,
} from '@aepkit/agents/installation/programs';
import { own, ownString, tryParseJson } from '@aepkit/utils';
import { errorCode, makeFolder } from '@aepkit/utils/files';

import type { SessionName } from '../shared/session-name.js';
import { queryPs, run } from './agent-terminal.js';
import type { Pane } from './pane.js';
import { createLink, isStaleLink, removeSocket } from './socket-link.js';
import { createPane, tmux } from './tmux.js';

const NAME = /^[\da-f]{8}$/;
/** The first version with extended keys. */
const OLDEST_TMUX = '3.2';
const MAX_TERMINALS = 200;
const START_TIMEOUT_MS = 20_000;
/** Until it's this old, an unresponsive socket may belong to a server that's still starting. */
const STARTING_MS = 60_000;
/** Node has no constant for it. Linux only. */
const O_PATH = 0o10_000_000;

/** `-q` skips the options that an older tmux lacks. */
const SETUP = Object.entries({
  'exit-empty': 'off',
  status: 'off',
  prefix: 'None',
  prefix2: 'None',
  // tmux ignores clicks itself, but still forwards them to an agent that asks for them.
  mouse: 'off',
  'escape-time': '10',
  'extended-keys': 'always',
  'extended-keys-format': 'csi-u',
  'focus-events': 'on',
  'allow-passthrough': 'on',
  'set-clipboard': 'on',
  'set-titles': 'on',
  'set-titles-string': '#T',
  'default-terminal': process.platform === 'darwin' ? 'screen-256color' : 'tmux-256color',
  'terminal-features[90]': '*:extkeys:focus:title:clipboard',
  // Without the alternate screen, old lines end up in the window's own scrollback.
  'terminal-overrides[90]': '*:smcup@:rmcup@:indn@',
}).map(([name, value]) => ['set-option', '-gq', name, value]);

/**
 * The script that runs the agent, with tmux as `$0`.
 * - It changes folder itself, because tmux would expand `#()` in the name and fall back to the home
 *   folder. It also checks that no symlink has replaced the validated folder.
 * - `TMUX` must name the socket's permanent path: see {@link startHidden}.
 * - It resumes the agent after Ctrl-Z, since there's no prompt to type `fg` at.
 * - After a failure, the screen stays up briefly so that we can report it. With `remain-on-exit`,
 *   tmux sometimes misses a SIGCHLD and never exits.
 */
const RUN_AGENT = String.raw`TMUX="$AEPKIT_SOCKET,$PPID,0"
set -m
trap : INT
cd -P "$AEPKIT_FOLDER" && [ "$PWD" = "$AEPKIT_FOLDER" ] &&
  unset AEPKIT_FOLDER AEPKIT_SOCKET && "$@"
code=$?
while [ $code -gt 128 ] && kill -0 %1 2> /dev/null; do fg > /dev/null; code=$?; done
[ $code = 0 ] && exit
"$0" set-option -g @exit $code \; set-hook -g client-attached detach-client
"$0" detach-client -s agent 2> /dev/null
exec /bin/sleep 10`;

const FORMAT = [
  ...['@about', '@session', '@typed', 'pane_tty', '@exit'],
  ...['session_attached', 'session_last_attached', 'session_activity', 'pid', '@reported'],
].map((name) => `#{${name}}`);

/** What a terminal was started for. */
export interface TerminalPurpose {
  readonly agent: string;
  /** An absolute path without symlinks. */
  readonly folder: string;
  /** The number of the session that's being handed off to it. */
  readonly continues?: number | undefined;
}

/** A snapshot of a private terminal. Times are in milliseconds since 1970. */
export interface PrivateTerminal extends TerminalPurpose {
  readonly socket: string;
  /** The tmux server's process id. */
  readonly pid: number;
  readonly pane: Pane;
  /** The agent's id for the session, once it's known. */
  readonly session: string | undefined;
  /** Whether the monitor has seen that session live. */
  readonly isReported: boolean;
  /** When aepkit began to type a prompt for which no session has appeared yet. */
  readonly typedAt: number | undefined;
  /** When a person last pressed a key in it. Undefined if nobody has ever attached. */
  readonly usedAt: number | undefined;
  readonly isAttached: boolean;
  /** Set for a few seconds after the agent has failed. */
  readonly exitCode: number | undefined;
}

interface OpenOptions extends TerminalPurpose {
  /** An absolute path and its arguments. */
  readonly command: readonly string[];
  readonly session: string | undefined;
  readonly env: Environment;
}

/** Returns installation advice if tmux is missing or too old. Never rejects. */
export async function checkTmux(): Promise<string | undefined> {
  if (process.platform === 'win32') return 'Starting agents needs tmux, so use aepkit in WSL.';
  const command = process.platform === 'darwin' ? 'brew install tmux' : 'sudo apt install tmux';
  const advice = `Starting agents needs tmux ${OLDEST_TMUX} or later. Install it, for example with: ${command}`;
  if (findProgram('tmux') === undefined) return advice;
  const version = /\d+\.\d+/.exec(await run('tmux', ['-V']).catch(() => ''))?.[0] ?? OLDEST_TMUX;
  return version.localeCompare(OLDEST_TMUX, 'en', { numeric: true }) < 0 ? advice : undefined;
}

/**
 * Starts a command in a new terminal, and returns its socket.
 * @throws {@link ProgramError} if tmux fails.
 */
export async function openPrivateTerminal(
  data: string,
  { command, session = '', env, ...purpose }: OpenOptions,
): Promise<string> {
  makeFolder(terminalFolder(data));
  const socket = join(terminalFolder(data), randomBytes(4).toString('hex'));
  const scriptEnv = { AEPKIT_FOLDER: purpose.folder, AEPKIT_SOCKET: socket };
  const runCommands = (path: string, ...commands: readonly (readonly string[])[]) =>
    runProgram('tmux', ['-u', '-f', '/dev/null', '-S', path, ...commands.flatMap(endCommand)], {
      env: { ...env, TMUX: undefined, COLORTERM: 'truecolor', ...scriptEnv },
      keepsEnv: true,
      timeoutMs: START_TIMEOUT_MS,
    });

  const about = Buffer.from(JSON.stringify(purpose)).toString('base64url');
  try {
    const startServer = (path: string) => runCommands(path, ['start-server'], ...SETUP);
    await (process.platform === 'linux' ? startHidden(socket, startServer) : startServer(socket));
    const size = ['-x', '120', '-y', '40'];
    const shell = ['/bin/sh', '-c', RUN_AGENT, findProgram('tmux') ?? 'tmux'];
    await runCommands(
      socket,
      ['set-option', '-g', '@about', about],
      ['set-option', '-g', '@session', session],
      ['new-session', '-d', '-s', 'agent', ...size, ...shell, ...command],
      ['set-option', '-g', 'exit-empty', 'on'],
    );
  } catch (error) {
    await closePrivateTerminal(socket);
    throw error;
  }
  return socket;
}

/** tmux treats a trailing `;` on any word as the end of the command. */
function endCommand(words: readonly string[]): readonly string[] {
  return [...words.map((word) => word.replace(/;$/, '\\;')), ';'];
}

/**
 * Whoever reaches the socket can type into the agent, and run any command. A read-only mount
 * doesn't prevent that, so a sandbox that allows the network could. The socket is therefore only
 * a link to a descriptor in `/proc`, which doesn't resolve inside a sandbox. An idle client
 * holds that descriptor until the server ends.
 *
 * A sandbox could wait for a new socket, so it must be out of reach from the start. It's created
 * under a secret name in a folder that can't be listed, and not even tmux is told that name.
 */
async function startHidden(socket: string, startServer: (path: string) => Promise<unknown>) {
  const unlistableFolder = `${socket}.new`;
  const secret = join(unlistableFolder, randomBytes(16).toString('hex'));
  await mkdir(unlistableFolder, { mode: 0o300 });
  try {
    await mkdir(secret, { mode: 0o700 });
    await using folder = await open(secret, O_PATH);
    const path = `/proc/${process.pid}/fd/${folder.fd}/socket`;
    try {
      await startServer(path);
      await linkSocket(path, socket);
    } catch (error) {
      await closePrivateTerminal(path);
      throw error;
    }
  } finally {
    await rm(secret, { recursive: true, force: true });
    await rmdir(unlistableFolder);
  }
}

async function linkSocket(path: string, link: string): Promise<void> {
  await using handle = await open(path, O_PATH);
  const holder = startProgram('tmux', ['-S', '/proc/self/fd/3', 'wait-for', 'end'], {
    stdio: ['ignore', 'ignore', 'ignore', handle.fd],
    detached: true,
  });
  await once(holder, 'spawn');
  holder.unref();
  await createLink(link, holder.pid ?? 0);
}

/** Ends a terminal and its agent. Never rejects. */
export async function closePrivateTerminal(socket: string): Promise<void> {
  await tmux(socket, 'kill-server').catch(() => undefined);
  await removeSocket(socket);
}

/** Returns undefined if the terminal has ended. Rejects if tmux hangs. */
export async function readPrivateTerminal(socket: string): Promise<PrivateTerminal | undefined> {
  const output = await tmux(socket, 'display-message', '-p', '-t', '%0', FORMAT.join('|')).catch(
    (error: unknown) => {
      if (error instanceof ProgramError && error.code === 'timeout') throw error;
      return '';
    },
  );
  const [about = '', session, typedAt, device = '', exitCode, ...more] = output.trim().split('|');
  const [clients, attachedAt, usedAt, pid, isReported] = more;
  const purpose = parsePurpose(about);
  if (purpose === undefined || device === '') return undefined;
  return {
    ...purpose,
    socket,
    pid: Number(pid),
    pane: createPane(
      { socket, device, id: '%0', sessionId: '$0' },
      'the terminal that aepkit started',
    ),
    session: session === '' ? undefined : session,
    isReported: isReported === '1',
    typedAt: Number(typedAt) || undefined,
    usedAt: Number(attachedAt) > 0 ? Number(usedAt) * 1000 : undefined,
    isAttached: Number(clients) > 0,
    exitCode: Number(exitCode) || undefined,
  };
}

function parsePurpose(encoded: string): TerminalPurpose | undefined {
  const purpose = tryParseJson(Buffer.from(encoded, 'base64url').toString());
  const agent = ownString(purpose, 'agent');
  const folder = ownString(purpose, 'folder');
  if (agent === undefined || folder === undefined) return undefined;
  const continues = Number(own(purpose, 'continues')) || undefined;
  return { agent, folder, continues };
}

/** Returns the terminals with a running agent, and removes stale sockets. Rejects if tmux hangs. */
export async function listPrivateTerminals(
  data: string,
  isSkipped?: (socket: string) => boolean,
): Promise<PrivateTerminal[]> {
  const names = await readdir(terminalFolder(data)).catch(() => []);
  const socketNames = names.filter((name) => NAME.test(name)).slice(0, MAX_TERMINALS);
  const terminals = socketNames.map(async (name) => {
    const socket = join(terminalFolder(data), name);
    if (isSkipped?.(socket) === true) return undefined;
    return (await isListening(socket)) ? await readPrivateTerminal(socket) : undefined;
  });
  const openTerminals = (await Promise.all(terminals)).filter((terminal) => terminal !== undefined);
  return openTerminals.filter(({ exitCode }) => exitCode === undefined);
}

/** Removes a socket that nothing listens on, unless its server may still be starting. */
async function isListening(socket: string): Promise<boolean> {
  if (await isStaleLink(socket)) {
    // If its holder can't be identified, a working link looks stale too.
    if (!existsSync(socket)) await removeIfOld(socket);
    return false;
  }
  const connection = connect(socket);
  try {
    await once(connection, 'connect');
    return true;
  } catch (error) {
    if (['ENOENT', 'ECONNREFUSED'].includes(errorCode(error) ?? '')) await removeIfOld(socket);
    return false;
  } finally {
    connection.destroy();
  }
}

async function removeIfOld(socket: string): Promise<void> {
  const { mtimeMs = Date.now() } = (await lstat(socket).catch(() => undefined)) ?? {};
  if (Date.now() - mtimeMs > STARTING_MS) await removeSocket(socket);
}

/** Returns the terminal that was last known to show a session. Never rejects. */
export async function findPrivateTerminal(
  data: string,
  { agent, session }: SessionName,
): Promise<PrivateTerminal | undefined> {
  const terminals = await listPrivateTerminals(data).catch(() => []);
  return terminals.find((each) => each.agent === agent && each.session === session);
}

/** Returns the id of a terminal's foreground process. Rejects if the terminal has closed. */
export async function findForegroundPid(socket: string): Promise<number | undefined> {
  const shell = await tmux(socket, 'display-message', '-p', '-t', '%0', '#{pane_pid}');
  // Without a terminal, `ps` prints -1 or 0.
  return (await queryPs('-o', 'tpgid=', '-p', shell.trim())).find((pid) => pid > 1);
}

/** Records that aepkit is typing a prompt, so the next new session is matched to this terminal. */
export async function recordTyping(socket: string): Promise<void> {
  await tmux(socket, 'set-option', '-g', '@typed', String(Date.now()));
}

/** Records which session a terminal shows. The id must pass `isPlainId`. */
export async function recordSession(socket: string, session: string): Promise<void> {
  const changes = [
    ['-g', '@session', session],
    ['-g', '@reported', '1'],
    ['-gu', '@typed'],
  ];
  await tmux(socket, ...changes.flatMap((change) => endCommand(['set-option', ...change])));
}

function terminalFolder(data: string): string {
  return resolve(data, 'terminals');
}
