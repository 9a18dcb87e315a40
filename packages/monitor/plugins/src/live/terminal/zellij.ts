// Zellij doesn't say which device a pane has, and an agent can set any `ZELLIJ_PANE_ID`. So the
// session and the pane come from the process tree instead, which only Linux shows in enough detail.
import { randomUUID } from 'node:crypto';
import { open, readdir, readFile, readlink, rm, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { runProgram } from '@aepkit/agents/installation/programs';
import { delay, quoteWord, systemTimers } from '@aepkit/utils';
import { readProcessCommand } from '@aepkit/utils/proc';

import { queryPs, readsKeys, readVariables, TIMEOUT_MS } from './agent-terminal.js';
import { type ForegroundAgent, type Pane, type Snapshot, typeAsBytes } from './pane.js';
import { parseLines } from './screen.js';

/** Up to 0.43, the socket's folder is named after the version. */
const OLD_VERSION = /^0\.\d+\.\d+$/;
/** Zellij sets its socket's mode right after creating it, so a later ctime means a rename. */
const SETUP_MS = 2000;
/** How many panes and tabs "Go to terminal" cycles through before giving up. */
const MAX_FOCUS_STEPS = 64;
/** Larger than any screen. */
const DUMP_BYTES = 262_144;
const RETRY_DELAY_MS = 20;

interface Address {
  readonly serverPid: number;
  readonly socket: string;
  /** Such as `terminal_3`. */
  readonly id: string;
}

/** How to reach a pane. This differs between versions. */
interface Access extends Pick<Pane, 'read' | 'focus'> {
  /** Returns whether input would go to this pane alone. */
  isReachable(): Promise<boolean>;
  /** Flags that direct an action at the pane. */
  readonly target: readonly string[];
}

/** Returns the Zellij pane whose first process leads the agent's terminal session. */
export async function findZellijPane(agent: ForegroundAgent): Promise<Pane | undefined> {
  if (process.platform !== 'linux' || agent.variable('ZELLIJ') === undefined) return undefined;
  const address = await findAddress(agent.pid);
  if (address === undefined) return undefined;

  const { socket, id } = address;
  const session = basename(socket);
  const isOld = OLD_VERSION.test(basename(dirname(socket)));
  const access = isOld ? accessByFocus(address) : accessById(address);
  return {
    terminal: { program: 'Zellij', name: `${session}:${id}`, socket, pane: id },
    attachCommand: `zellij attach -- ${quoteWord(session)}`,
    read: () => access.read(),
    ...typeAsBytes(async (bytes) => {
      if (!(await access.isReachable())) return false;
      await runAction(address, 'write-chars', ...access.target, '--', bytes);
      return true;
    }),
    acceptsKeys: async () =>
      (await access.isReachable().catch(() => false)) && (await readsKeys(agent.device)),
    focus: () => access.focus(),
  };
}

async function findAddress(pid: number): Promise<Address | undefined> {
  const [leader = 0] = await queryPs('-o', 'sid=', '-p', String(pid));
  const [serverPid = 0] = await queryPs('-o', 'ppid=', '-p', String(leader));
  const [, flag, socket = ''] = readProcessCommand(serverPid);
  if (flag !== '--server' || !(await ownsSocket(serverPid, socket))) return undefined;

  const readId = async (child: number) =>
    (await readVariables(child).catch(() => undefined))?.('ZELLIJ_PANE_ID');
  const id = await readId(leader);
  // With `exec`, even the first process can claim another pane. That pane then has two claims.
  const claims = await Promise.all(
    (await queryPs('-o', 'pid=', '--ppid', `${serverPid}`)).map(readId),
  );
  const isUnique = claims.filter((claim) => claim === id).length === 1;
  return isUnique && /^\d+$/.test(id ?? '')
    ? { serverPid, socket, id: `terminal_${id}` }
    : undefined;
}

/** Any process can call itself a server, and after a rename the path may be another session's. */
async function ownsSocket(pid: number, path: string): Promise<boolean> {
  const table = await readFile('/proc/net/unix', 'utf8');
  const listening = Array.from(table.matchAll(/^\S+ \S+ \S+ 00010000 \S+ \S+ +(\d+) (\/.*)$/gm));
  const [only, ...more] = listening.filter((row) => row[2] === path);
  if (only === undefined || more.length > 0) return false;

  const { ctimeMs, mtimeMs } = await stat(path);
  const files = await Promise.all(
    (await readdir(`/proc/${pid}/fd`)).map((fd) =>
      readlink(`/proc/${pid}/fd/${fd}`).catch(() => ''),
    ),
  );
  return ctimeMs - mtimeMs < SETUP_MS && files.includes(`socket:[${only[1]}]`);
}

function runAction({ socket }: Address, ...words: string[]): Promise<string> {
  const env = { ...process.env, ZELLIJ_SOCKET_DIR: dirname(dirname(socket)) };
  const args = [`--session=${basename(socket)}`, 'action', ...words];
  return runProgram('zellij', args, { env, timeoutMs: TIMEOUT_MS });
}

/** Returns the focused pane of each attached terminal. */
async function listFocused(address: Address): Promise<string[]> {
  const rows = (await runAction(address, 'list-clients')).matchAll(/^\d+ +(\S+)/gm);
  return Array.from(rows, ([, pane = '']) => pane);
}

function toSnapshot(text: string): Snapshot {
  return { lines: parseLines(text), cursorLine: undefined, cursor: '' };
}

/** Since 0.44, an action can name its pane. */
function accessById(address: Address): Access {
  const target = ['--pane-id', address.id];
  return {
    target,
    isReachable: () => Promise.resolve(true),
    read: async () => toSnapshot(await runAction(address, 'dump-screen', '--ansi', ...target)),
    async focus() {
      const focused = await listFocused(address);
      if (focused.length === 0) return false;
      if (!focused.includes(address.id)) await runAction(address, 'focus-pane-id', address.id);
      return true;
    },
  };
}

/** Up to 0.43, every action goes to the focused pane. */
function accessByFocus(address: Address): Access {
  const isReachable = async (): Promise<boolean> => {
    // In a synchronized tab, input goes to all panes.
    if ((await readMetadata(address)).includes('is_sync_panes_active true')) return false;
    const focused = await listFocused(address);
    return focused.length > 0 && focused.every((id) => id === address.id);
  };
  return {
    target: [],
    isReachable,
    async read() {
      if (!(await isReachable())) throw new Error("the agent's pane doesn't have the focus");
      return toSnapshot(await dumpScreen(address));
    },
    focus: () => cycleFocus(address),
  };
}

/** The server rewrites this file in place every second, so it can be empty for a moment. */
async function readMetadata({ serverPid, socket }: Address): Promise<string> {
  const variable = await readVariables(serverPid);
  const cache = variable?.('XDG_CACHE_HOME') ?? join(variable?.('HOME') ?? homedir(), '.cache');
  const folder = join(cache, 'zellij', basename(dirname(socket)), 'session_info', basename(socket));
  const file = join(folder, 'session-metadata.kdl');
  const deadline = Date.now() + TIMEOUT_MS;
  while (Date.now() < deadline) {
    const stats = await stat(file);
    const text = stats.isFile() && stats.size < DUMP_BYTES ? await readFile(file, 'utf8') : '';
    if (text.includes('\npanes {')) return text;
    await delay(systemTimers, RETRY_DELAY_MS);
  }
  throw new Error("Zellij's session metadata is incomplete");
}

/**
 * If the server can't write the dump, it crashes along with all its panes. So use a folder that
 * it's known to see, and fill the file first to make sure there's enough space.
 */
async function dumpScreen(address: Address): Promise<string> {
  const file = join(dirname(dirname(address.socket)), `aepkit-${randomUUID()}`);
  const buffer = Buffer.alloc(DUMP_BYTES);
  // Read through this handle, so that nobody can swap the file for a link or a pipe.
  await using handle = await open(file, 'wx+', 0o600);
  try {
    await handle.writeFile(buffer);
    await runAction(address, 'dump-screen', file);
    await handle.read(buffer, 0, DUMP_BYTES, 0);
    return buffer.toString().replaceAll('\0', '');
  } finally {
    await rm(file, { force: true });
  }
}

/** Walks through the panes of each tab until the agent's pane has the focus. */
async function cycleFocus(address: Address): Promise<boolean> {
  const visited = new Set<string>();
  for (let step = 0; step < MAX_FOCUS_STEPS; step += 1) {
    const focused = await listFocused(address);
    if (focused.length === 0 || focused.includes(address.id)) return focused.length > 0;
    const focusKey = focused.join();
    await runAction(address, visited.has(focusKey) ? 'go-to-next-tab' : 'focus-next-pane');
    visited.add(focusKey);
  }
  return false;
}
