import { createReadStream } from 'node:fs';
import { addAbortSignal } from 'node:stream';

import { CloudEventError, fromCloudEvent, splitBatch } from '@aepkit/cloudevents';
import { CliError, EXIT } from '@aepkit/commands';
import { MAX_LINE_BYTES } from '@aepkit/commands/events';
import type { Line } from '@aepkit/commands/logs';
import { EnvelopeError } from '@aepkit/envelope';
import { decodeUtf8, describeLineError } from '@aepkit/envelope/internal';
import { type BufferedLine, errorMessage, LineBuffer } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';

interface CloudEventOptions {
  readonly signal: AbortSignal;
  /** Called for each CloudEvent that carries no Event. */
  readonly onForeign: () => void;
  readonly onDropped: (name: string) => void;
}

type LineSpan = Pick<Extract<Line, { type: 'event' }>, 'file' | 'line' | 'start' | 'end'>;

/**
 * Yields the Events in a file of CloudEvents, or in standard input for `-`. Each line is a
 * CloudEvent or a batch, unless the first line is a lone opening bracket: then the whole file is
 * one pretty-printed value.
 */
export async function* readCloudEvents(
  context: MonitorContext,
  file: string,
  options: CloudEventOptions,
): AsyncGenerator<Line, void> {
  let span: LineSpan = { file, line: 0, start: 0, end: 0 };
  for await (const value of readValues(context, file, options)) {
    span = { file, line: span.line + 1, start: span.end, end: span.end + value.size + 1 };
    yield* toLines(value, span, options);
  }
}

async function* readValues(
  context: MonitorContext,
  file: string,
  { signal }: CloudEventOptions,
): AsyncGenerator<BufferedLine> {
  const lineBuffer = new LineBuffer(MAX_LINE_BYTES);
  let prefix = '';
  try {
    const input = addAbortSignal(signal, file === '-' ? context.stdin : createReadStream(file));
    for await (const chunk of input as AsyncIterable<Buffer>) {
      prefix += chunk.toString('latin1', 0, '\xEF\xBB\xBF[\r\n'.length - prefix.length);
      const isIndented = /^(?:\xEF\xBB\xBF)?[[{]\r?\n/.test(prefix);
      if (isIndented) lineBuffer.append(chunk);
      else yield* lineBuffer.split(chunk);
    }
  } catch (error) {
    if (signal.aborted) return;
    const message = `cannot read ${file}: ${errorMessage(error)}. Pass CloudEvents files, or - for standard input`;
    throw new CliError(message, EXIT.failure, { cause: error });
  }
  yield lineBuffer.finish(new Uint8Array());
}

function* toLines(
  { bytes, size }: BufferedLine,
  span: LineSpan,
  { onForeign, onDropped }: CloudEventOptions,
): Generator<Line> {
  if (size > MAX_LINE_BYTES) {
    const detail = `the CloudEvent or batch is larger than ${MAX_LINE_BYTES} bytes`;
    yield { ...span, type: 'invalid', code: 'line-too-long', path: '$', detail };
    return;
  }

  let texts: string[] = [];
  try {
    const text = decodeUtf8(bytes).trim();
    if (text !== '') texts = splitBatch(text, { maxBytes: MAX_LINE_BYTES });
  } catch (error) {
    yield toInvalidLine(error, span);
  }
  for (const text of texts) {
    try {
      const event = fromCloudEvent(text, { maxBytes: MAX_LINE_BYTES, onDropped });
      if (event === undefined) onForeign();
      else yield { ...span, type: 'event', ...event };
    } catch (error) {
      yield toInvalidLine(error, span);
    }
  }
}

function toInvalidLine(error: unknown, span: LineSpan): Line {
  if (error instanceof CloudEventError) {
    return {
      ...span,
      type: 'invalid',
      code: 'invalid-attribute',
      path: '$',
      detail: error.message,
    };
  }
  if (!(error instanceof EnvelopeError)) throw error;
  const detail = describeLineError(error);
  return { ...span, type: 'invalid', code: error.code, path: error.path, detail };
}
