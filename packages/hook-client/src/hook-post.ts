// The HTTP client of `aep hook`. Other commands use `endpoint.ts`.
import { connect, isIP, type Socket } from 'node:net';

import type { HookCall, HookTarget } from './hook-target.js';
import { createHookProof, createProofNonce, isSameProof, PROOF_HEADER } from './protocol/proof.js';

/** A request to the route for hooks. A new call also has its key, and may wait for an answer. */
export interface HookRequest extends Partial<Pick<HookCall, 'key' | 'holdMs' | 'onPending'>> {
  readonly type: 'application/json' | 'application/x-ndjson';
  readonly body: Uint8Array;
}

/** Maximum size of the head of an HTTP response in bytes. */
const MAX_HEAD_BYTES = 65_536;
/** Maximum number of bytes to read from the body of an error response. */
const MAX_ERROR_BYTES = 500;
/** Maximum size of the answer to a permission prompt in bytes. */
const MAX_DECISION_BYTES = 262_144;
/**
 * A permission prompt waits `holdMs` for an answer. The response of the collector may take this
 * many milliseconds longer.
 */
export const HOLD_SLACK_MS = 3000;
const PARENT = process.ppid;
/**
 * How often a hook command that waits for an answer checks that its parent runs, in milliseconds.
 */
const PARENT_CHECK_MS = 500;

/** Reports a problem on standard error, if `AEP_HOOK_DEBUG=1`. */
export function report(problem: unknown): void {
  const text = problem instanceof Error ? problem.message : String(problem);
  // The text can contain the response of any server, which must not control the terminal.
  if (process.env.AEP_HOOK_DEBUG === '1') {
    process.stderr.write(`aep hook: ${text.replace(/[\p{Cc}\p{Cf}]/gu, ' ')}\n`);
  }
}

/**
 * Result of sending a call. `rejected` is final. After `failed`, the collector may accept the call
 * later, or with another token.
 */
export type Sent = 'taken' | 'too-large' | 'rejected' | 'failed';

/** Sends a new call, and waits for the answer if it is a question that may wait. Never rejects. */
export async function sendCall(call: HookCall, request: HookRequest): Promise<Sent> {
  try {
    const answer = await postHook(call.target, { ...call, ...request }, call.target.timeoutMs);
    if (answer !== '') await call.printReply(answer);
    return 'taken';
  } catch (error) {
    report(error);
    const { status = 0 } = error as { readonly status?: number };
    if (status === 413) return 'too-large';
    // These can pass later: a wrong token (401, 403), a timeout (408), too early (425), too many
    // requests (429).
    return status >= 400 && status < 500 && ![401, 403, 408, 425, 429].includes(status)
      ? 'rejected'
      : 'failed';
  }
}

/**
 * Posts to the route for hooks. Returns the answer to a question that has waited, or else an empty
 * string. The error for a rejected request has its `status`.
 *
 * Rejects if there is no response within `timeoutMs`, connecting included. If the collector says in
 * that time that a permission prompt waits for its answer, `holdMs` counts from then on.
 *
 * Nothing is sent before the other side has proved that it is the collector: by its certificate, or
 * on plain HTTP by the secret that both know. While the collector is not running, another user may
 * listen on its port.
 *
 * HTTP is written by hand, since an agent waits for this process before each tool call, and
 * `node:http` takes as long to load as Node to start.
 */
export async function postHook(
  target: HookTarget,
  request: HookRequest,
  timeoutMs: number,
): Promise<string> {
  const { url } = target;
  const { holdMs = 0 } = request;
  const head = requestHead(target, request);
  const socket = await open(target);
  // The body follows the head in a second write, which could wait 40 ms for an acknowledgement.
  socket.setNoDelay();
  const stopAfter = (ms: number): NodeJS.Timeout =>
    setTimeout(() => socket.destroy(new Error(`no answer from ${url.host} within ${ms} ms`)), ms);
  let timer = stopAfter(timeoutMs);
  let parentCheck: NodeJS.Timeout | undefined;
  try {
    const answers = readAnswers(socket);
    if (url.protocol === 'http:') await checkProof(target, socket, answers);
    socket.write(head, 'latin1');
    socket.write(request.body);
    let isPending = false;
    let answer = await answers.head();
    for (; answer.status < 200; answer = await answers.head()) {
      // A status below 200 is an interim response (RFC 9110 §15.2). With 102, the collector says
      // that it has the call, and that the question waits.
      if (answer.status !== 102 || holdMs === 0 || isPending) continue;
      isPending = true;
      clearTimeout(timer);
      timer = stopAfter(holdMs + HOLD_SLACK_MS);
      // If the user answers in the terminal, the agent may end only the parent shell of this
      // process. Exiting then loses nothing: the collector has the call.
      if (request.onPending === undefined) parentCheck = exitWithParent();
      else request.onPending();
    }
    const { status } = answer;
    if (status < 300) return await answers.body(isPending ? MAX_DECISION_BYTES : 0);
    throw Object.assign(
      new Error(`${url.host} answered ${status}: ${await answers.body(MAX_ERROR_BYTES)}`),
      { status },
    );
  } finally {
    clearTimeout(timer);
    clearInterval(parentCheck);
    socket.destroy();
  }
}

/** Ends this process soon after its parent. Returns the timer that checks it. */
export function exitWithParent(): NodeJS.Timeout {
  return setInterval(() => process.ppid === PARENT || process.exit(), PARENT_CHECK_MS).unref();
}

/**
 * Returns the error message for a plain HTTP address whose collector cannot be identified: there is
 * no socket, no key file and no `AEP_TOKEN`.
 */
export function notRunning({ host }: URL): string {
  return `your collector does not run at ${host}. Start it with: aep collector. For a collector elsewhere, set AEP_TOKEN`;
}

async function open({ url, collector }: HookTarget): Promise<Socket> {
  if (url.protocol === 'https:') {
    const { host, port } = addressOf(url, 443);
    const tls = await import('node:tls');
    return tls.connect({ host, port, ...(isIP(host) === 0 ? { servername: host } : {}) });
  }
  if (url.protocol !== 'http:') throw new Error(`not an http or https URL: ${url.protocol}`);
  if (collector === undefined) throw new Error(notRunning(url));
  return 'socket' in collector
    ? connect(collector.socket)
    : connect(addressOf(new URL(collector.url), 80));
}

function addressOf(
  { hostname, port }: URL,
  defaultPort: number,
): { readonly host: string; readonly port: number } {
  return { host: hostname.replace(/^\[|\]$/g, ''), port: port === '' ? defaultPort : Number(port) };
}

/**
 * Rejects unless the other side knows the secret of the collector. Only the collector can listen on
 * the socket, so no proof is needed there.
 */
async function checkProof(
  { url, collector }: HookTarget,
  socket: Socket,
  answers: Answers,
): Promise<void> {
  if (collector === undefined || 'socket' in collector) return;
  const { host, pathname } = url;
  const { challenge: ask, response: answer } = createHookProof({
    secret: collector.token,
    host,
    nonce: createProofNonce(),
  });
  socket.write(
    `GET ${pathname} HTTP/1.1\r\nhost: ${host}\r\n${PROOF_HEADER}: ${ask}\r\n\r\n`,
    'latin1',
  );
  const { status, fields } = await answers.head();
  if (status !== 204 || !isSameProof(fields.get(PROOF_HEADER) ?? '', answer)) {
    throw new Error(`${host} does not prove that it is your collector`);
  }
}

function requestHead(
  { token, url, capture }: HookTarget,
  { type, key, body, holdMs = 0 }: HookRequest,
): string {
  const basic =
    url.username === ''
      ? undefined
      : `Basic ${btoa(`${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`)}`;
  const authorization = token === undefined ? basic : `Bearer ${token}`;
  // A line break in a value would begin another header.
  if (authorization !== undefined && !/^[\t\x20-\x7e\x80-\xff]*$/.test(authorization)) {
    throw new Error('AEP_TOKEN has characters that are not allowed in a header');
  }
  const fields = {
    host: url.host,
    'content-type': type,
    'content-length': String(body.length),
    ...(key === undefined ? {} : { 'idempotency-key': key }),
    // With this header, even a collector at `full` redacts the call. For a level below `redacted`,
    // the hook command reduces the call itself: see `mustReduce`.
    ...(capture.capture === 'redacted' ? { 'aep-capture': 'redacted' } : {}),
    ...(holdMs === 0 ? {} : { 'aep-hold': String(holdMs) }),
    ...(authorization === undefined ? {} : { authorization }),
    connection: 'close',
  };
  return `POST ${url.pathname} HTTP/1.1\r\n${Object.entries(fields)
    .map(([name, value]) => `${name}: ${value}\r\n`)
    .join('')}\r\n`;
}

/** Reads the HTTP responses of a connection, one after the other. */
export interface Answers {
  /** Reads the next head. Rejects if the other side does not speak HTTP. */
  head(): Promise<{ readonly status: number; readonly fields: ReadonlyMap<string, string> }>;
  /** Reads the body, or the beginning of a longer one. */
  body(maxBytes: number): Promise<string>;
}

/** Creates {@link Answers} for the chunks of a connection. */
export function readAnswers(connection: AsyncIterable<Buffer>): Answers {
  const chunks = connection[Symbol.asyncIterator]();
  let received: Buffer = Buffer.alloc(0);
  let length = Infinity;
  const more = async (): Promise<boolean> => {
    const next = await chunks.next();
    if (next.done === true) return false;
    received = Buffer.concat([received, next.value]);
    return true;
  };
  return {
    async head() {
      for (;;) {
        const end = received.indexOf('\r\n\r\n');
        if (end >= 0) {
          const [start = '', ...lines] = received.toString('latin1', 0, end).split('\r\n');
          const status = /^HTTP\/1\.[01] ([1-5]\d\d)(?: |$)/.exec(start)?.[1];
          if (status === undefined) break;
          received = received.subarray(end + 4);
          const fields = new Map(
            lines.map((line) => [
              line.slice(0, line.indexOf(':')).toLowerCase(),
              line.slice(line.indexOf(':') + 1).trim(),
            ]),
          );
          length = Number(fields.get('content-length') ?? Infinity);
          return { status: Number(status), fields };
        }
        if (received.length > MAX_HEAD_BYTES || !(await more())) break;
      }
      throw new Error('the answer is not HTTP');
    },
    async body(maxBytes) {
      const wanted = Math.min(length, maxBytes);
      while (received.length < wanted && (await more()));
      return received.toString('utf8', 0, wanted);
    },
  };
}
