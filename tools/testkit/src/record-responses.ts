import { rawClient } from './sockets.js';

/**
 * Bytes to send, a pattern that has to arrive before the next step, or a call that has to settle.
 */
export type Step = string | Uint8Array | RegExp | (() => Promise<unknown>);

/** A part of a response that differs from run to run, and its placeholder. */
export type Varying = readonly [pattern: RegExp, placeholder: string];

const DATE: Varying = [/^(date: )\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d GMT$/gim, '$1<date>'];

/**
 * Talks to a server over real sockets, one connection for each conversation, and returns its
 * responses as text.
 *
 * The text shows every byte. A line break stands for CRLF. A lone LF appears as `\n` and a line
 * break. A byte that is not printable ASCII is `\xNN`. The chunks of a body are joined. A WebSocket
 * frame starts with its header in hex. `(closed)` means that the server ended the connection.
 * `(unfinished)` means that a chunked body lacks its last chunk.
 *
 * If the last step is a pattern, the record ends where it matches. Otherwise it ends with the
 * response, or with the connection.
 */
export async function recordResponses(
  port: number,
  conversations: Readonly<Record<string, Step | readonly Step[]>>,
  varying: readonly Varying[] = [],
): Promise<string> {
  let record = '';
  for (const [name, steps] of Object.entries(conversations)) {
    const { response, closed } = await talk(port, [steps].flat());
    const end = response.indexOf('\r\n\r\n') + 4;
    const text = response.startsWith('HTTP/1.1 101 ')
      ? response.slice(0, end) + describeFrames(response.slice(end))
      : joinChunks(response, end);
    record += `## ${name}\n${readable(text)}\n${closed ? '(closed)\n' : ''}\n`;
  }
  return [DATE, ...varying].reduce(
    (text, [pattern, placeholder]) => text.replace(pattern, placeholder),
    record,
  );
}

async function talk(
  port: number,
  steps: readonly Step[],
): Promise<{ response: string; closed: boolean }> {
  const client = await rawClient(port);
  try {
    let response: string | undefined;
    for (const step of steps) {
      response = undefined;
      if (step instanceof RegExp) {
        const match = await client.until(step);
        response = match.input.slice(0, match.index) + match[0];
      } else if (typeof step === 'function') await step();
      else client.write(step);
    }
    // The wait rejects if the server closes the connection. The record then has all that came.
    response ??= await client.until({ exec: matchCompleteResponse }).catch(() => undefined);
    return response === undefined
      ? { response: await client.closed(), closed: true }
      : { response, closed: false };
  } finally {
    client.destroy();
  }
}

/**
 * Returns the string if it is a complete response on a connection that stays open, otherwise null.
 */
function matchCompleteResponse(text: string): string | null {
  const start = text.startsWith('HTTP/1.1 100 ') ? text.indexOf('\r\n\r\n') + 4 : 0;
  const end = text.indexOf('\r\n\r\n', start) + 4;
  const head = text.slice(start, end);
  if (end < 4 || head.startsWith('HTTP/1.1 101 ') || /^connection: close/im.test(head)) return null;
  const length = /^content-length: (\d+)/im.exec(head)?.[1];
  if (length !== undefined) return text.length < end + Number(length) ? null : text;
  return /^transfer-encoding: chunked/im.test(head) && !text.endsWith('\r\n0\r\n\r\n')
    ? null
    : text;
}

/** Returns a response without the sizes of its chunks. `end` is the offset after its head. */
function joinChunks(response: string, end: number): string {
  const head = response.slice(0, end);
  if (!/^transfer-encoding: chunked/im.test(head)) return response;
  let body = '';
  let rest = response.slice(end);
  let length: number | undefined;
  for (;;) {
    const size = /^([\da-f]+)\r\n/.exec(rest);
    if (size === null) break;
    const start = size[0].length;
    length = Number.parseInt(size[1] ?? '', 16);
    body += rest.slice(start, start + length);
    rest = rest.slice(start + length + 2);
  }
  return `${head}${body}${rest}${length === 0 ? '' : '(unfinished)'}`;
}

/**
 * Returns one line for each WebSocket frame: its header in hex, then its payload (RFC 6455 §5.2).
 */
function describeFrames(text: string): string {
  const bytes = Buffer.from(text, 'latin1');
  const lines: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const sizeCode = (bytes[at + 1] ?? 0) & 0x7f;
    const start = at + 2 + ({ 126: 2, 127: 8 }[sizeCode] ?? 0);
    const size =
      sizeCode < 126 ? sizeCode : Number.parseInt(bytes.toString('hex', at + 2, start), 16);
    const payload = bytes.subarray(start, start + size);
    const isClose = ((bytes[at] ?? 0) & 0x0f) === 8 && size >= 2;
    const content = isClose
      ? `${payload.readUInt16BE()} ${payload.toString('latin1', 2)}`.trimEnd()
      : payload.toString('latin1');
    lines.push(`${bytes.toString('hex', at, start)} ${content}`);
    at = start + size;
  }
  return lines.join('\r\n');
}

function readable(text: string): string {
  const escaped = text.replace(
    /[^\x20-\x7e\r\n]|\r(?!\n)/g,
    (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
  return escaped.replace(/(?<!\r)\n/g, '\\n\n').replaceAll('\r\n', '\n');
}
