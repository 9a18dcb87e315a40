// The HTTP client of `aep hook`.
import { connect, isIP, type Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';

import { describeParent } from '@aepkit/agents/process';

import type { HookCall, HookTarget } from './hook-target.js';
import { EXPECTS_JSON_HEADER } from './protocol/output.js';
import { type LISTEN_TYPE, TICKET_HEADER, TICKET_TYPE } from './protocol/pause-point.js';
import { createHookProof, createProofNonce, isSameProof, PROOF_HEADER } from './protocol/proof.js';
import { type ResponseHead, ResponseReader } from './response-reader.js';

/**
 * A request to the route for hooks. A new call also has its idempotency key, and may wait for a
 * decision.
 */
export interface HookRequest extends Partial<
  Pick<HookCall, 'idempotencyKey' | 'approvalWaitMs' | 'onPending'>
> {
  readonly type:
    'application/json' | 'application/x-ndjson' | typeof TICKET_TYPE | typeof LISTEN_TYPE;
  readonly body: Uint8Array;
  /** Ends the request. */
  readonly signal?: AbortSignal;
}

/** A response of the collector without an error. */
export interface HookResponse {
  /** Empty unless the request has waited, or is a ticket. */
  readonly body: string;
  /** Set if the agent is at an armed pause point. */
  readonly ticket: string | undefined;
  /** Whether the agent that has called expects `{}`. */
  readonly expectsJson: boolean;
}

/** Maximum number of bytes to read from the body of an error response. */
const MAX_ERROR_BYTES = 500;
/** Maximum size of the decision about a permission prompt in bytes. */
const MAX_DECISION_BYTES = 262_144;
/**
 * A permission prompt waits `approvalWaitMs` for a decision. The response of the collector may take
 * this many milliseconds longer.
 */
export const APPROVAL_SLACK_MS = 3000;

/** An error response of the collector, or of a proxy in front of it. */
export class StatusError extends Error {
  readonly status: number;
  /** Only the collector can tell that a call itself is at fault. */
  readonly isFromCollector: boolean;

  constructor({ host }: URL, status: number, body: string) {
    super(`${host} answered ${status}: ${body}`);
    this.status = status;
    this.isFromCollector = /\{"error":"[\w-]+","detail":/.test(body);
  }
}

/**
 * Posts to the route for hooks. The error for a rejected request has its `status`.
 *
 * Rejects if there is no response within `timeoutMs`, connecting included. If the collector says in
 * that time that a permission prompt waits for its decision, the limit is `approvalWaitMs`.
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
): Promise<HookResponse> {
  const { url } = target;
  const { approvalWaitMs = 0 } = request;
  const requestHead = formatRequestHead(target, request);
  const socket = await open(target);
  // The body follows the head in a second write, which could wait 40 ms for an acknowledgement.
  socket.setNoDelay();
  if (request.signal !== undefined) addAbortSignal(request.signal, socket);

  const stopAfter = (ms: number): NodeJS.Timeout =>
    setTimeout(() => socket.destroy(new Error(`no answer from ${url.host} within ${ms} ms`)), ms);
  const deadline = Date.now() + approvalWaitMs + APPROVAL_SLACK_MS;
  let timer = stopAfter(timeoutMs);
  try {
    const responses = new ResponseReader(socket);
    if (url.protocol === 'http:') await checkProof(target, socket, responses);
    socket.write(requestHead, 'latin1');
    socket.write(request.body);

    let isPending = false;
    let head = await responses.head();
    for (; head.status < 200; head = await responses.head()) {
      // A status below 200 is an interim response (RFC 9110 §15.2). With 102, the collector says
      // that it has the call, and that the request waits.
      if (head.status !== 102 || approvalWaitMs === 0 || isPending) continue;
      isPending = true;
      clearTimeout(timer);
      timer = stopAfter(deadline - Date.now());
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
 * A certificate only proves the host, where a proxy may answer with its login page. The collector
 * answers in JSON, and acknowledges a call that does not wait with 202.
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
    `${url.host} answered ${status}, but not as a collector does. Check AEP_URL, and that no proxy asks for a login`,
  );
}

/**
 * Returns the error message for a plain HTTP address whose collector cannot be identified: there is
 * no socket, no hook key and no `AEP_TOKEN`.
 */
export function describeNotRunning({ host }: URL): string {
  return `your collector does not run at ${host}. Start it with: aep collector. For a collector elsewhere, set AEP_TOKEN`;
}

async function open({ url, collector }: HookTarget): Promise<Socket> {
  if (url.protocol === 'https:') {
    const { host, port } = toAddress(url, 443);
    const tls = await import('node:tls');
    // An IP address must not be sent as the name of the server (RFC 6066 §3).
    const isName = isIP(host) === 0;
    return tls.connect(isName ? { host, port, servername: host } : { host, port });
  }
  if (url.protocol !== 'http:') throw new Error(`not an http or https URL: ${url.protocol}`);
  if (collector === undefined) throw new Error(describeNotRunning(url));
  return 'socket' in collector
    ? connect(collector.socket)
    : connect(toAddress(new URL(collector.url), 80));
}

function toAddress(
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
  responses: ResponseReader,
): Promise<void> {
  if (collector === undefined || 'socket' in collector) return;
  const { host, pathname } = url;
  const { challenge, response } = createHookProof({
    secret: collector.token,
    host,
    nonce: createProofNonce(),
  });
  socket.write(
    `GET ${pathname} HTTP/1.1\r\nhost: ${host}\r\n${PROOF_HEADER}: ${challenge}\r\n\r\n`,
    'latin1',
  );
  const { status, headers } = await responses.head();
  if (status !== 204 || !isSameProof(headers.get(PROOF_HEADER) ?? '', response)) {
    throw new Error(`${host} does not prove that it is your collector`);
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
    // With this header, even a collector at `full` redacts the call. For a level below `redacted`,
    // the hook command reduces the call itself: see `mustReduce`.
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
    // A line break in a value would begin another header.
    if (!/^[\t\x20-\x7e\x80-\xff]*$/.test(token)) {
      throw new Error('AEP_TOKEN has characters that are not allowed in a header');
    }
    return `Bearer ${token}`;
  }
  if (url.username === '') return undefined;
  const credentials = `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`;
  return `Basic ${btoa(credentials)}`;
}
