import { type AepEvent, type JsonObject, severityOf } from '@aepkit/envelope';
import { isObject } from '@aepkit/envelope/internal';

import { clip, escapeText, paint } from './terminal.js';

const MAX_SUMMARY_COLUMNS = 160;
const COLOURS = { debug: String, info: String, notice: paint.yellow, warning: paint.yellow, error: paint.red, critical: paint.red };

/** Returns one line about an Event: time, session, type, subject and payload. The colour shows the severity. */
export function eventLine(event: AepEvent): string {
  const date = new Date(event.time);
  const time = Number.isNaN(date.getTime()) ? escapeText(event.time) : date.toTimeString().slice(0, 8);
  const parts = [paint.dim(time), paint.cyan(escapeText(event.session?.slice(0, 13) ?? event.agent)), COLOURS[severityOf(event)](event.type)];
  if (event.subject !== undefined) parts.push(paint.bold(escapeText(event.subject)));
  const summary = scalarsOf(event.data ?? {}).join(' ');
  if (summary !== '') parts.push(paint.dim(clip(escapeText(summary), MAX_SUMMARY_COLUMNS)));
  return parts.join(' ');
}

/** Returns the scalar members of a payload as `name=value`, two levels deep. */
function scalarsOf(data: JsonObject, prefix = ''): string[] {
  return Object.entries(data).flatMap(([name, value]) => {
    if (typeof value !== 'object') return `${prefix}${name}=${value}`;
    return isObject(value) && prefix === '' ? scalarsOf(value, `${name}.`) : [];
  });
}
