// How `aep tail` reads a collector: over SSE, weida or the subscription model.
import { timeCursor } from '@aepkit/binding/internal';
import { connect } from '@aepkit/client/http';
import type { PositionStore, ResumeItem } from '@aepkit/client/resume';
import type { Capture } from '@aepkit/envelope';
import type { DeliveryMode } from '@aepkit/subscription-model';
import { defined, formatCount } from '@aepkit/utils';

import { type CliError, UsageError } from '../command.js';
import type { Context } from '../context.js';
import type { Endpoint } from '../endpoint.js';
import { createMatcher } from './log-input.js';
import { openCursorStore, openSessionStore, type PositionFile } from './position-file.js';
import { connectWeida, isWeida } from './weida-endpoint.js';

/** How far a sender's clock may be ahead of the store's before `--since` misses its Events. */
const MAX_CLOCK_SKEW_MS = 300_000;
/** Looking for the user's own server only reads a file, so it needs no long backoff. */
const OWN_SERVER = { maxBackoffMs: 1000 };

export interface TailRequest {
  /** JSON text of an attr-match filter. */
  readonly filter: string | undefined;
  readonly prefix: readonly string[] | undefined;
  readonly capture?: Capture;
  readonly live?: true;
  readonly name?: string;
  /** In Unix milliseconds. Earlier Events may still be yielded. */
  readonly since?: number;
  readonly follow: boolean;
  /** If set, uses the subscription model with this delivery mode. */
  readonly delivery?: DeliveryMode;
  readonly key?: string;
  readonly positionFile: PositionFile | undefined;
  readonly signal: AbortSignal;
}

/** Yields a collector's Events, interleaved with connection status items. */
export async function* subscribe(
  context: Context,
  endpoint: Endpoint,
  request: TailRequest,
): AsyncGenerator<ResumeItem> {
  const { filter, prefix, capture, follow, delivery, key, signal } = request;
  if (delivery !== undefined) {
    yield* subscribeByModel(context, endpoint, request);
    return;
  }
  const { url } = endpoint;
  const client = isWeida(url) ? await connectWeida(url, key) : connect(...toTarget(endpoint));
  const options = defined({ filter, prefix, capture, ...toStart(request) });
  const subscription = client.subscribe({ ...options, live: follow, signal });
  // As after `| head`, whatever is still in the pipe was never read.
  if (request.name !== undefined) context.onOutputFailure = () => subscription.abandon();
  yield* subscription.items();
}

function toStart({ name, live, since, positionFile }: TailRequest) {
  if (name !== undefined) return { name, since: live === true ? 'now' : since };
  const positions =
    since === undefined ? positionFile && openSessionStore(positionFile) : startAt(since);
  return { positions, from: live === true ? undefined : ('all' as const) };
}

function startAt(since: number): PositionStore {
  const cursor = timeCursor(since - MAX_CLOCK_SKEW_MS);
  return { load: () => [], save: () => undefined, loadCursor: () => cursor };
}

/** Filters locally, because the subscription model can't match attributes such as `severity`. */
async function* subscribeByModel(
  context: Context,
  endpoint: Endpoint,
  { filter, capture, live, follow, delivery, positionFile, signal }: TailRequest,
): AsyncGenerator<ResumeItem> {
  const { decodeEventMessage } = await import('@aepkit/subscription-model');
  const model = await import('@aepkit/subscription-model/client');
  const matches = createMatcher(filter);
  const subscription = model.connect(...toTarget(endpoint)).subscribe({
    ...defined({
      capture,
      delivery,
      from: live === true ? undefined : 'all',
      cursorStore: positionFile && openCursorStore(positionFile),
    } as const),
    live: follow,
    signal,
  });

  let acknowledged = 0;
  for await (const item of subscription.items()) {
    // Node 22 responds with 400 to an upgrade at an unknown path.
    if (item.type === 'rejected' && (item.status === 404 || item.code === 'invalid-request')) {
      throw notServedError(endpoint.url);
    }
    if (item.type !== 'message') {
      yield item;
      continue;
    }
    const event = decodeEventMessage(item.text);
    if (event === undefined) throw notServedError(endpoint.url);
    if (matches(event)) yield Object.assign(event, { type: 'event', replaces: false } as const);
    if (item.message.delivery?.mode !== 'best_effort') acknowledged += 1;
  }
  if (acknowledged > 0) {
    context.say(
      `${formatCount(acknowledged, 'Event')} acknowledged, up to cursor ${subscription.cursor}`,
    );
  }
}

/** Returns the arguments for either client's `connect`. */
function toTarget({ getAddress, findAgain }: Endpoint) {
  return [findAgain ?? getAddress, findAgain === undefined ? {} : OWN_SERVER] as const;
}

function notServedError(url: string): CliError {
  const remedy = 'Start it with --subscriptions, or leave out --delivery';
  return new UsageError(`${url} does not serve the subscription model. ${remedy}`);
}
