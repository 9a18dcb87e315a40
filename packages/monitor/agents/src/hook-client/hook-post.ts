import { connect, isIP, type Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';

import { describeParent } from '../process.js';
import type { HookCall, HookTarget } from './hook-target.js';
import { type LISTEN_TYPE, TICKET_HEADER, TICKET_TYPE } from './protocol/pause-point.js';
import { createHookProof, createProofNonce, isSameProof, PROOF_HEADER } from './protocol/proof.js';
import { EXPECTS_JSON_HEADER } from './protocol/response.js';
import { type ResponseHead, ResponseReader } from './response-reader.js';

/** A request to the hook route. New calls carry an idempotency key and may await a decision. */
export interface HookRequest extends Partial<
  Pick<HookCall, 'idempotencyKey' | 'approvalWaitMs' | 'onPending'>
> {
  readonly type:
    'application/json' | 'application/x-ndjson' | typeof TICKET_TYPE | typeof LISTEN_TYPE;
  readonly body: Uint8Array;
  readonly signal?: AbortSignal;
}

/** A successful response from the monitor. */
export interface HookResponse {
  /** Empty unless the request was held or carried a ticket. */
  readonly body: string;
  /** Set if the agent is at an armed pause point. */
  readonly ticket: string | undefined;
  /** Whether the calling agent expects `{}` as output. */
  readonly expectsJson: boolean;
}

const MAX_ERROR_BYTES = 500;
const MAX_DECISION_BYTES = 262_144;
/** How much longer than `approvalWaitMs` the monitor may take to respond. */
export const APPROVAL_SLACK_MS = 3000;

/** The monitor's codes for a call that it will never take. A proxy's errors can look much alike. */
const VERDICTS: ReadonlySet<string> = new Set([
  'invalid-event',
  'invalid-key',
  'invalid-payload',
  'invalid-record',
  'not-held',
  'session-taken',
  'unknown-agent',
  'unsupported-media-type',
]);

/** An error response from the monitor, or from a proxy in front of it. */
export class StatusError extends Error {
  readonly status: number;
  /** Whether the monitor has said that the call itself is at fault. */
  readonly isVerdict: boolean;

  constructor({ host }: URL, status: number, body: string) {
    super(`${host} responded with ${status}: ${body}`);
    this.status = status;
    this.isVerdict = VERDICTS.has(/\{"error":"([\w-]+)","detail":/.exec(body)?.[1] ?? '');
  }
}

/**
 * Posts to the hook route. `timeoutMs` includes connecting, and is replaced by `approvalWaitMs`
 * once the monitor reports that it's holding the request for a decision.
 *
 * Another user could be listening on a stopped monitor's port, so nothing is sent until the peer
 * has proved its identity, with its certificate or, over plain HTTP, the shared secret.
 *
 * We speak HTTP by hand because the agent waits for this process before every tool call, and
 * loading `node:http` takes as long as starting Node.
 *
 * @throws {@link StatusError} if the response has an error status
 * @throws Error if the connection or the proof fails, or on a timeout
 */
export async function postHook(
  target: HookTarget,
  request: HookRequest,
  timeoutMs: number,
): Promise<HookResponse> {
  const { url } = target;
  const { approvalWaitMs = 0 } = request;
  const requestHead = formatRequestHead(target, request);
  const socket = await openSocket(target);
  // The body is a second write, which Nagle's algorithm could delay by 40 ms.
  socket.setNoDelay();
  if (request.signal !== undefined) addAbortSignal(request.signal, socket);

  const startTimeout = (ms: number): NodeJS.Timeout =>
    setTimeout(() => socket.destroy(new Error(`no answer from ${url.host} within ${ms} ms`)), ms);
  const deadline = Date.now() + approvalWaitMs + APPROVAL_SLACK_MS;
  let timer = startTimeout(timeoutMs);
  try {
    const responses = new ResponseReader(socket);
    if (url.protocol === 'http:') await checkProof(target, socket, responses);
    socket.write(requestHead, 'latin1');
    socket.write(request.body);

    let isPending = false;
    let head = await responses.head();
    for (; head.status < 200; head = await responses.head()) {
      // Skip interim responses (RFC 9110 §15.2). A 102 means that the monitor has received the
      // request and is holding it.
      if (head.status !== 102 || approvalWaitMs === 0 || isPending) continue;
      isPending = true;
      clearTimeout(timer);
      timer = startTimeout(deadline - Date.now());
      request.onPending?.();
    }

    const { status, headers } = head;
    if (status < 300) {
      if (!isPending) checkAcknowledgement(url, request, head);
      const hasBody = isPending || request.type === TICKET_TYPE;
      const body = await responses.body(hasBody ? MAX_DECISION_BYTES : 0);
      const expectsJson = headers.has(EXPECTS_JSON_HEADER);
      return { body, ticket: headers.get(TICKET_HEADER), expectsJson };
    }
    const detail = await responses.body(MAX_ERROR_BYTES);
    throw new StatusError(url, status, detail);
  } finally {
    clearTimeout(timer);
    socket.destroy();
  }
}

/**
 * A certificate only identifies the host, where a proxy may still serve its login page. A real
 * monitor acknowledges a call with a 202 and JSON.
 */
function checkAcknowledgement(
  url: URL,
  { type }: HookRequest,
  { status, headers }: ResponseHead,
): void {
  const isCall = type === 'application/json' || type === 'application/x-ndjson';
  const isJson = headers.get('content-type')?.startsWith('application/json') === true;
  if (!isCall || (status === 202 && isJson)) return;
  throw new Error(
    `${url.host} responded with ${status}, but doesn't look like a monitor. Check AEP_URL, and whether a proxy requires a login`,
  );
}

/** The error for a plain HTTP address without a socket, hook key or `AEP_TOKEN` to verify it. */
export function describeNotRunning({ host }: URL): string {
  return `your monitor is not running at ${host}. Start it with: aep monitor. For a monitor elsewhere, set AEP_TOKEN`;
}

async function openSocket({ url, monitor }: HookTarget): Promise<Socket> {
  if (url.protocol === 'https:') {
    const { host, port } = toAddress(url, 443);
    const tls = await import('node:tls');
    // SNI doesn't allow IP addresses (RFC 6066 §3).
    const isName = isIP(host) === 0;
    return tls.connect(isName ? { host, port, servername: host } : { host, port });
  }
  if (url.protocol !== 'http:') throw new Error(`not an http or https URL: ${url.protocol}`);
  if (monitor === undefined) throw new Error(describeNotRunning(url));
  return 'socket' in monitor
    ? connect(monitor.socket)
    : connect(toAddress(new URL(monitor.url), 80));
}

function toAddress(
  { hostname, port }: URL,
  defaultPort: number,
): { readonly host: string; readonly port: number } {
  return { host: hostname.replace(/^\[|\]$/g, ''), port: port === '' ? defaultPort : Number(port) };
}

/**
 * Rejects unless the peer knows the monitor's secret. The Unix socket needs no proof, because
 * only the monitor can listen on it.
 */
async function checkProof(
  { url, monitor }: HookTarget,
  socket: Socket,
  responses: ResponseReader,
): Promise<void> {
  if (monitor === undefined || 'socket' in monitor) return;
  const { host, pathname } = url;
  const { challenge, response } = createHookProof({
    secret: monitor.token,
    host,
    nonce: createProofNonce(),
  });
  socket.write(
    `GET ${pathname} HTTP/1.1\r\nhost: ${host}\r\n${PROOF_HEADER}: ${challenge}\r\n\r\n`,
    'latin1',
  );
  const { status, headers } = await responses.head();
  if (status !== 204 || !isSameProof(headers.get(PROOF_HEADER) ?? '', response)) {
    throw new Error(`${host} failed to prove that it is your monitor`);
  }
}

function formatRequestHead(target: HookTarget, request: HookRequest): string {
  const { url, capture } = target;
  const { type, idempotencyKey, body, approvalWaitMs = 0 } = request;
  const headers = {
    host: url.host,
    'content-type': type,
    'content-length': body.length,
    'idempotency-key': idempotencyKey,
    // Makes even a monitor at `full` redact the call. For lower levels, see `mustReduce`.
    'aep-capture': capture.capture === 'redacted' ? 'redacted' : undefined,
    'aep-hold': approvalWaitMs === 0 ? undefined : approvalWaitMs,
    'aep-parent': target.isOwn ? describeParent() : undefined,
    authorization: formatAuthorization(target),
    connection: 'close',
  };

  let head = `POST ${url.pathname} HTTP/1.1\r\n`;
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined) head += `${name}: ${value}\r\n`;
  }
  return `${head}\r\n`;
}

function formatAuthorization({ token, url }: HookTarget): string | undefined {
  if (token !== undefined) {
    // A line break would allow header injection.
    if (!/^[\t\x20-\x7e\x80-\xff]*$/.test(token)) {
      throw new Error('AEP_TOKEN has characters that are not allowed in a header');
    }
    return `Bearer ${token}`;
  }
  if (url.username === '') return undefined;
  const credentials = `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`;
  return `Basic ${btoa(credentials)}`;
}
