import { addAbortListener } from 'node:events';
import type { ServerResponse } from 'node:http';
import { dirname } from 'node:path';

import type { Principal } from '@aepkit/access';
import {
  createOwnerToken,
  localUrl,
  removeOwnerToken,
  writeOwnerToken,
} from '@aepkit/access/owner-token';
import { AdapterError, type HookAdapter, parsePayload } from '@aepkit/adapter-kit';
import type { HttpLimits } from '@aepkit/binding-http/plugin';
import { bodyReader } from '@aepkit/binding-http/server';
import { isCapture } from '@aepkit/envelope';
import {
  type CaptureSettings,
  createHookProof,
  hookKeyFile,
  isSameProof,
} from '@aepkit/hook-client/protocol';
import { json, RouteError, type RouteHandler } from '@aepkit/plugin';
import { ignoreErrors, own } from '@aepkit/utils';
import { makeFolder } from '@aepkit/utils/files';
import type { Context } from 'hono';

import type { ApprovalResult, Approvals, PendingApproval } from './approvals.js';
import type { HookIngest } from './ingest.js';
import { LARGE_CALL_BYTES, type LargeCalls } from './large-calls.js';
import { type HookSpools, parseLine } from './spools.js';
import type { LiveTokens } from './transcripts/live-transcripts.js';

/**
 * Media type of records, one per line: calls that a hook command has reduced to their capture
 * level.
 */
const RECORDS_TYPE = 'application/x-ndjson';
/** Header of a call whose hook command can wait for an answer: for how long, in milliseconds. */
const WAIT_HEADER = 'aep-hold';
/** Header with the key of a new call. Deliveries from a spool do not have it. */
const KEY_HEADER = 'idempotency-key';

/** Parts of {@link hookRoute}. */
export interface HookRouteParts {
  readonly limits: HttpLimits;
  /** Returns the settings in force. */
  readonly settings: () => CaptureSettings;
  readonly adapters: ReadonlyMap<string, HookAdapter>;
  readonly hookIngest: HookIngest;
  readonly spools: HookSpools;
  readonly approvals: Approvals;
  readonly largeCalls: LargeCalls;
  readonly liveTokens: LiveTokens;
  /** Called for a call that is lost, because it cannot be read. */
  readonly onUnreadable: (agent: string, reason: string) => void;
}

/** Stores the body of a request. Returns its Events, or the whole response. */
type TakeBody = (
  c: Context,
  adapter: HookAdapter,
  bytes: Uint8Array,
  principal: Principal,
) => Promise<Awaited<ReturnType<Approvals['take']>> | Response>;

/** Creates the handler of `POST /hooks/{agent}`. */
export function hookRoute({
  limits,
  settings,
  adapters,
  hookIngest,
  spools,
  approvals,
  largeCalls,
  liveTokens,
  onUnreadable,
}: HookRouteParts): RouteHandler {
  const { maxBodyBytes, maxLines: maxRecords } = limits;
  const bodies = bodyReader({ maxBodyBytes });

  const takePayload: TakeBody = async (c, adapter, bytes, principal) => {
    const isLarge = bytes.length > LARGE_CALL_BYTES;
    const payload = isLarge ? undefined : decoded(() => parsePayload(bytes));
    // Calls that wait on disk are older, so they are stored first.
    await spools.flush();
    // A large call is not parsed yet, so it may be a question.
    const mayWait = isLarge || adapter.question(payload) !== undefined;
    const deadline = mayWait
      ? approvals.deadline(adapter.agent, Number(c.req.header(WAIT_HEADER)))
      : undefined;
    const level = c.req.header('aep-capture');
    // An unknown level counts as `none`, so that a mistake never shows more.
    const ceiling = level === undefined || isCapture(level) ? level : 'none';
    const options = {
      idempotencyKey: c.req.header(KEY_HEADER),
      ceiling,
      isWaiting: deadline !== undefined,
      expiresAt: deadline,
    };
    const { record, transcript } = isLarge
      ? await largeCalls.read({
          agent: adapter.agent,
          bytes,
          options,
          settings: settings(),
        })
      : { record: adapter.read(payload, options), transcript: own(payload, 'transcript_path') };
    const taken =
      deadline === undefined
        ? { events: await hookIngest.take(record, { principal, via: 'adapter' }) }
        : await approvals.take(record, deadline, principal);
    liveTokens.hookCalled(record, transcript, taken.events);
    return taken;
  };

  const takeRecords: TakeBody = async (c, { agent }, bytes, principal) => {
    const lines = decoded(() => new TextDecoder('utf-8', { fatal: true }).decode(bytes)).split(
      '\n',
    );
    if (lines.at(-1) === '') lines.pop();
    if (lines.length > maxRecords) {
      throw new RouteError(413, 'too-large', `a request has at most ${maxRecords} records`);
    }
    const records = lines.map(parseLine);
    // A new call is stored after the older calls that wait on disk.
    if (c.req.header(KEY_HEADER) !== undefined) await spools.flush();
    const waitMs = Number(c.req.header(WAIT_HEADER));
    if (waitMs > 0 && records.length === 1) {
      const deadline = approvals.deadline(agent, waitMs);
      // The record already says that its question can be answered in aepkit, so it must not be
      // stored as an ordinary call.
      if (deadline === undefined) {
        throw new RouteError(
          412,
          'not-held',
          `this call cannot wait here; send it without ${WAIT_HEADER}`,
        );
      }
      return approvals.take(hookIngest.parse(records[0]), deadline, principal);
    }
    const { events, known, rejected } = await hookIngest.takeAll(records, {
      principal,
      via: 'adapter',
    });
    const errors = rejected.map(({ index, error }) => ({
      line: index + 1,
      error: error.code,
      detail: error.message,
    }));
    return json({ accepted: events.length, known, refused: errors }, 202);
  };

  return async (c, principal) => {
    const adapter = adapters.get(c.req.param('agent') ?? '');
    if (adapter === undefined) {
      throw new RouteError(
        404,
        'unknown-agent',
        'this agent is unknown. GET /api/agents lists the agents',
      );
    }
    const type = c.req.header('content-type')?.split(';', 1)[0]?.trim().toLowerCase();
    // Browsers let any page send text and forms, but not these two types.
    if (type !== RECORDS_TYPE && type !== 'application/json') {
      throw new RouteError(
        415,
        'unsupported-media-type',
        `the body is a hook payload in application/json, or records in ${RECORDS_TYPE}`,
        { connection: 'close' },
      );
    }
    const takeBody = type === RECORDS_TYPE ? takeRecords : takePayload;
    /**
     * Undefined until the whole body was read. That tells errors of reading from errors of storing.
     */
    let storing: ReturnType<TakeBody> | undefined;
    // The body counts towards the byte budget until `bodies.take` settles. So the wait for an
    // answer comes after it, in `resultOf`.
    const taken = await bodies
      .take(c, (bytes) => (storing = takeBody(c, adapter, bytes, principal)))
      .catch((error: unknown) => {
        // A call whose body broke off is not lost: the hook command puts it into its spool.
        const isUnreadable =
          error instanceof RouteError &&
          error.status === 400 &&
          error.members.code !== 'body-aborted';
        if (isUnreadable || error instanceof AdapterError) {
          onUnreadable(adapter.agent, error.message);
        }
        throw storing === undefined && error instanceof RouteError ? bodyError(error) : error;
      });
    if (taken instanceof Response) return taken;
    const accepted = taken.events.length;
    if (taken.pending === undefined) return json({ accepted }, 202);
    const { outcome, decision } = await resultOf(c, taken.pending);
    return json({ accepted, held: outcome, decision }, 200);
  };
}

function decoded<T>(decode: () => T): T {
  const value = ignoreErrors(decode);
  if (value === undefined) {
    throw new RouteError(400, 'invalid-payload', 'the body is not JSON in UTF-8');
  }
  return value;
}

/**
 * Returns the error for a body that was not read to its end. The connection does not wait for the
 * rest.
 */
function bodyError({ status, code, message, headers, members }: RouteError): RouteError {
  const closing = {
    connection: 'close',
    ...headers,
    ...(status === 503 ? { 'retry-after': '1' } : {}),
  };
  return new RouteError(
    status,
    code === 'invalid-event' ? 'invalid-payload' : code,
    message,
    closing,
    members.code === 'body-aborted' ? members : {},
  );
}

/** Waits for the answer to a permission prompt, or until the hook command is gone. */
function resultOf(c: Context, { result, abandon }: PendingApproval): Promise<ApprovalResult> {
  addAbortListener(c.req.raw.signal, abandon);
  // The hook command ends unless this interim response tells it that waiting is worth it (RFC 9110
  // §15.2).
  (c.env as { readonly outgoing?: ServerResponse }).outgoing?.writeProcessing();
  return result;
}

/**
 * Creates a key by which hook commands recognise this collector while it runs. An access token can
 * replace the key in that proof: see proof.ts.
 *
 * @param tokens returns the hashes of the access tokens, for hook commands that cannot read the key
 */
export function createHookKeys(tokens: () => readonly string[], publicUrls: readonly string[]) {
  const key = createOwnerToken();
  const ports = new Set(publicUrls.map((url) => new URL(url).port));
  let file: string | undefined;
  return {
    /**
     * Returns the answer to the `ask` of a hook command. Undefined if `ask` proves no secret, or if
     * the port in `host` is not one of this collector.
     */
    answer(ask: string, host: string): string | undefined {
      const nonce = /^([0-9A-Z]{26}) /.exec(ask)?.[1];
      if (
        nonce === undefined ||
        !URL.canParse(`http://${host}`) ||
        !ports.has(new URL(`http://${host}`).port)
      ) {
        return undefined;
      }
      return [key, ...tokens()]
        .map((secret) => createHookProof({ secret, host, nonce }))
        .find((proof) => isSameProof(proof.challenge, ask))?.response;
    },
    /**
     * Writes the key where the hook commands of this user look for it. Rejects if the file cannot
     * be written.
     */
    async write(address: string): Promise<void> {
      // Hook commands connect to exactly this address: another user may listen on the same port of
      // another address, such as [::1].
      const url = new URL(localUrl(address));
      ports.add(url.port);
      const place = hookKeyFile(url);
      makeFolder(dirname(place));
      await writeOwnerToken(place, { url: url.origin, token: key, pid: process.pid });
      file = place;
    },
    /** Removes the file. Never rejects. */
    async remove(): Promise<void> {
      if (file !== undefined) await removeOwnerToken(file, key);
    },
  };
}
