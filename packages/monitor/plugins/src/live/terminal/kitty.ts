// Speaks kitty's remote control protocol, if the user has enabled it. We use the socket directly,
// so that no client program obeys whatever is listening there, and replies never show up in `ps`.
import { connect } from 'node:net';

import { elementsOf, own, ownString, tryParseJson } from '@aepkit/utils';

import { queryPs, readsKeys, TIMEOUT_MS } from './agent-terminal.js';
import { type ForegroundAgent, type Pane, type Snapshot, typeAsBytes } from './pane.js';
import { parseLines } from './screen.js';

const START = '\x1bP@kitty-cmd';
const END = '\x1b\\';
/** kitty rejects clients newer than itself, so claim the oldest version that we've tested. */
const VERSION = [0, 26, 0];
const MAX_RESPONSE_CHARS = 4_194_304;
/** A path, or a Linux abstract socket. An agent must not point the monitor at a TCP address. */
const SOCKET = /^unix:([/@].+)$/;
/** Comes after the text, with the cursor's visibility, 1-based row and column, and shape. */
const CURSOR = /\x1b\[\?25[hl]\x1b\[(\d+);(\d+)H[^\r\n]*$/;

/** Returns the kitty window whose first process is on the agent's device. */
export async function findKittyWindow(agent: ForegroundAgent): Promise<Pane | undefined> {
  const socket = SOCKET.exec(agent.variable('KITTY_LISTEN_ON') ?? '')?.[1];
  if (socket === undefined) return undefined;
  const devicePids = await queryPs('-o', 'pid=', '-t', agent.device.slice('/dev/'.length));
  const window = await findWindow(socket, devicePids);
  if (window === undefined) return undefined;

  // Don't match by window id: a fake socket could name any window, then link to the real socket.
  const pid = Number(own(window, 'pid'));
  const match = `pid:${pid}`;
  const name = `window ${Number(own(window, 'id'))}`;
  return {
    terminal: { program: 'kitty', name, socket, pane: match },
    attachCommand: null,
    async read() {
      const options = { extent: 'screen', ansi: true, cursor: true, wrap_markers: true };
      const screen = parseScreen(await request(socket, 'get-text', { match, ...options }));
      return { ...screen, title: ownString(await findWindow(socket, [pid]), 'title') };
    },
    ...typeAsBytes(async (bytes) => {
      const data = `base64:${Buffer.from(bytes).toString('base64')}`;
      await request(socket, 'send-text', { match, data });
      return true;
    }),
    acceptsKeys: () => readsKeys(agent.device),
    async focus() {
      await request(socket, 'focus-window', { match });
      return true;
    },
  };
}

/** Returns what kitty now says about the window whose first process is one of `pids`. */
async function findWindow(socket: string, pids: readonly number[]): Promise<unknown> {
  return elementsOf(tryParseJson(await request(socket, 'ls', {})))
    .flatMap((each) => elementsOf(own(each, 'tabs')))
    .flatMap((each) => elementsOf(own(each, 'windows')))
    .find((each) => pids.some((pid) => pid === own(each, 'pid')));
}

function parseScreen(text: string): Snapshot {
  const match = CURSOR.exec(text);
  if (match === null) throw new Error("kitty didn't report the cursor");
  const [, row, column] = match;
  const lines = parseLines(text.slice(0, match.index).replace(/\r\n?/g, '\n'));
  return { lines, cursorLine: Number(row) - 1, cursor: `${row}:${column}` };
}

/** Sends one command, and returns the text of its response. Rejects if kitty refuses or hangs. */
async function request(path: string, cmd: string, payload: object): Promise<string> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const socket = connect({ path: path.replace(/^@/, '\0'), signal }).setEncoding('utf8');
  socket.end(`${START}${JSON.stringify({ cmd, version: VERSION, payload })}${END}`);
  let text = '';
  for await (const chunk of socket as AsyncIterable<string>) {
    text += chunk;
    if (text.endsWith(END) || text.length > MAX_RESPONSE_CHARS) break;
  }
  // kitty answers `send-text` only if it fails.
  if (cmd === 'send-text' && text === '') return '';
  const response = tryParseJson(text.slice(START.length, -END.length));
  if (own(response, 'ok') !== true) throw new Error(`kitty has refused ${cmd}`);
  return ownString(response, 'data') ?? '';
}
