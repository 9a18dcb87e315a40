import type { Encoder } from '@aepkit/binding';
import { type FramePart, joinParts } from '@aepkit/binding/internal/node';
import type { WireEvent } from '@aepkit/envelope';
import { headOf, textOf } from '@aepkit/envelope/internal';

import { formatEventId } from './format.js';

const LINE_BREAKS = /[\r\n]+/g;
const UNFIT_FOR_FIELD = /[\0\r\n]+/;

/**
 * Encodes an Event as an SSE message with `event`, `data` and, if it has a position, `id`. The
 * format is fixed: UTF-8, LF line endings, one space after each colon and a trailing blank line
 * (AEP-0003 §3.3). `data` is the Event's JSON on a single line.
 *
 * A backend runs it once per Event and ceiling, and shares the result across streams.
 */
export const sseEncoder: Encoder = Object.assign(
  (wire: WireEvent): Uint8Array => joinParts(sseMessage(wire)),
  { parts: sseMessage },
);

function sseMessage(wire: WireEvent): FramePart[] {
  const text = textOf(wire);
  // `parseEvent` returns a single line, but a hand-built `WireEvent` may be pretty-printed.
  const isMultiline = typeof text === 'string' && (text.includes('\n') || text.includes('\r'));
  const json = isMultiline ? text.replace(LINE_BREAKS, '') : text;
  const { type, session, epoch, seq } = headOf(wire);
  const id =
    session === undefined || seq === undefined ? undefined : formatEventId({ session, epoch, seq });
  const idLine = id === undefined ? '' : `id: ${id}\n`;
  // The type of a hand-built Event isn't validated either, and must not split the message.
  const name = UNFIT_FOR_FIELD.test(type) ? type.split(UNFIT_FOR_FIELD).join(' ') : type;
  return [`event: ${name}\ndata: `, json, `\n${idLine}\n`];
}
