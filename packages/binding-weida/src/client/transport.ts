import type { StreamMessage, StreamRequest } from '@aepkit/binding';
import { isCursor } from '@aepkit/binding/internal';
import type { Transport } from '@aepkit/client/resume';
import { decodeUtf8 } from '@aepkit/envelope/internal';
import {
  type BufferedLine,
  elementsOf,
  ignoreErrors,
  isCount,
  isObject,
  LineBuffer,
  tryParseJson,
  utf8Length,
} from '@aepkit/utils';

import { dial, readReply, type Target, toFatalError } from './dial.js';

const MAX_REASON_LENGTH = 100;
/** The largest `/stream` request that aepkit endpoints accept. */
const MAX_REQUEST_BYTES = 1_048_576;

/**
 * Opens each stream on its own connection. Streams on one QUIC connection share its window, so a
 * few slow readers would stall all the others.
 */
export function weidaTransport(target: Target): Transport {
  let sender = dial(target);
  return {
    async post(lines, signal) {
      const options = { signal, timeoutMs: Infinity, contentType: 'application/x-ndjson' };
      try {
        return await readReply(await sender.request('/events', `${lines.join('\n')}\n`, options));
      } catch (error) {
        // After a timeout the connection may be dead, so the retry gets a new one.
        if (signal.aborted) {
          void sender.drain(0);
          sender = dial(target);
        }
        throw toFatalError(error, target) ?? error;
      }
    },

    close: () => void sender.drain(0),

    async open(request, { signal, maxMessageBytes }) {
      const peer = dial(target);
      signal.addEventListener('abort', () => void peer.drain(0));
      try {
        const options = { signal, timeoutMs: Infinity, contentType: 'application/json' };
        const reply = await peer.request('/stream', encodeRequest(request), options);
        if (reply.header.contentType !== 'application/x-ndjson') return await readReply(reply);
        return { messages: readLines(reply, maxMessageBytes) };
      } catch (error) {
        throw toFatalError(error, target) ?? error;
      }
    },

    fit(request, positions) {
      let bytes = utf8Length(encodeRequest(request));
      const overflowIndex = positions.findIndex((position) => {
        bytes += utf8Length(JSON.stringify(position)) + 1;
        return bytes > MAX_REQUEST_BYTES;
      });
      return overflowIndex < 0 ? positions.length : overflowIndex;
    },
  };
}

/** Splices in the filter's original text, so that large numbers stay exact. */
function encodeRequest({ filter, prefixes: _prefixes, ...request }: StreamRequest): string {
  const json = JSON.stringify(request);
  return filter === undefined ? json : `{"filter":${filter},${json.slice(1)}`;
}

async function* readLines(
  chunks: AsyncIterable<Uint8Array>,
  maxBytes: number,
): AsyncGenerator<StreamMessage[]> {
  const buffer = new LineBuffer(maxBytes);
  for await (const chunk of chunks) {
    yield buffer.split(chunk).flatMap((line) => readLine(line, maxBytes) ?? []);
  }
}

function readLine({ bytes, size }: BufferedLine, maxBytes: number): StreamMessage | undefined {
  if (size > maxBytes) {
    return { type: 'invalid', code: 'too-large', detail: `the line exceeds ${maxBytes} bytes` };
  }
  const json = ignoreErrors(() => decodeUtf8(bytes));
  if (json === undefined) {
    return { type: 'invalid', code: 'invalid-utf8', detail: 'the line is not valid UTF-8' };
  }
  return json.startsWith('[')
    ? readNotice(elementsOf(tryParseJson(json)))
    : { type: 'event', json };
}

/** A later version may add notices, so an unknown one is ignored. */
function readNotice([type, value]: readonly unknown[]): StreamMessage | undefined {
  if (type === 'ping' || type === 'withheld') return { type };
  if (type === 'cursor' && isCursor(value)) return { type, cursor: value };
  if (type === 'closing' && typeof value === 'string') {
    return { type, reason: value.slice(0, MAX_REASON_LENGTH) };
  }
  if (type !== 'exhausted' || !isObject(value)) return undefined;
  const { session, epoch, seq } = value;
  const isPosition = typeof session === 'string' && isCount(epoch) && isCount(seq);
  return isPosition ? { type, session, epoch, seq } : undefined;
}
