import type { WireEvent } from '@aepkit/envelope';
import { tick } from '@aepkit/testkit';
import { fakeClock, fakeRandom } from '@aepkit/testkit/fake-clock';

import { type SseItem, type SseOptions, sseSubscription } from './transports.js';

/** A request to a scripted endpoint, and the stream of its response. */
export interface ScriptedRequest {
  readonly url: URL;
  readonly headers: Record<string, string>;
  readonly signal: AbortSignal;
  /** Answers 200 with an event stream. */
  open(): void;
  /** Sends another response. */
  answer(
    status: number,
    init?: { readonly headers?: Record<string, string>; readonly body?: string },
  ): void;
  fail(error: Error): void;
  /** Sends bytes on the open stream. */
  send(...parts: (string | Uint8Array | WireEvent)[]): void;
  end(): void;
  cut(): void;
}

/** A `fetch` whose requests the test answers. */
function scriptedFetch() {
  const requests: ScriptedRequest[] = [];
  const waiting: ((request: ScriptedRequest) => void)[] = [];
  let taken = 0;
  const fetch = (url: string, init: RequestInit): Promise<Response> =>
    new Promise((resolve, reject) => {
      let controller: ReadableStreamDefaultController<Uint8Array> | undefined;
      const signal = init.signal!;
      const abort = (): void => {
        reject(new DOMException('aborted', 'AbortError'));
        try {
          controller?.error(new DOMException('aborted', 'AbortError'));
        } catch {
          // The request has ended already.
        }
      };
      if (signal.aborted) {
        abort();
        return;
      }
      signal.addEventListener('abort', abort);
      const request: ScriptedRequest = {
        url: new URL(url),
        headers: init.headers as Record<string, string>,
        signal,
        open() {
          const body = new ReadableStream<Uint8Array>({
            start: (given) => void (controller = given),
          });
          resolve(
            new Response(body, { headers: { 'Content-Type': 'text/event-stream; charset=utf-8' } }),
          );
        },
        answer(status, { headers, body } = {}) {
          resolve(
            new Response(status === 204 ? null : (body ?? ''), {
              status,
              ...(headers === undefined ? {} : { headers }),
            }),
          );
        },
        fail: reject,
        send(...parts) {
          for (const part of parts) {
            const given =
              typeof part === 'object' && 'json' in part ? `data: ${part.json}\n\n` : part;
            controller!.enqueue(
              typeof given === 'string' ? new TextEncoder().encode(given) : given,
            );
          }
        },
        end: () => controller!.close(),
        cut: () => controller!.error(new TypeError('terminated')),
      };
      requests.push(request);
      waiting.shift()?.(request);
    });
  return {
    fetch,
    requests,
    /** Returns the next request, in order. */
    next(): Promise<ScriptedRequest> {
      const request = requests[taken];
      taken += 1;
      return request === undefined
        ? new Promise((resolve) => waiting.push(resolve))
        : Promise.resolve(request);
    },
  };
}

/** A consumer with a scripted endpoint and a manual clock. */
export function scripted(
  options: Partial<SseOptions> = {},
  handler?: (item: SseItem) => void | Promise<void>,
) {
  const clock = fakeClock();
  fakeRandom(0.5);
  const endpoint = scriptedFetch();
  const items: SseItem[] = [];
  const consumer = sseSubscription({
    url: 'http://127.0.0.1:1/stream',
    fetch: endpoint.fetch,
    ...options,
  });
  const run = (async () => {
    for await (const item of consumer.items()) {
      items.push(item);
      await handler?.(item);
    }
  })();
  run.catch(() => undefined);
  return {
    clock,
    consumer,
    items,
    run,
    requests: endpoint.requests,
    next: endpoint.next,
    /** Returns the next request, after its delay. */
    async again(): Promise<ScriptedRequest> {
      await settle();
      const last = items.at(-1);
      const request = endpoint.next();
      await clock.advance(last?.type === 'closed' ? (last.retryInMs ?? 0) : 0);
      return request;
    },
    /** Ids of the delivered Events so far. */
    ids: () => items.flatMap((item) => (item.type === 'event' ? item.event.id : [])),
    of: <T extends SseItem['type']>(type: T) =>
      items.filter((item): item is Extract<SseItem, { type: T }> => item.type === type),
  };
}

/** Waits until nothing runs any more. */
export async function settle(): Promise<void> {
  for (let ticks = 0; ticks < 4; ticks += 1) await tick();
}
