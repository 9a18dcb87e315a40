import { isNumbered } from '@aepkit/adapters/kit';
import { type AepEvent, timeMs } from '@aepkit/envelope';
import { vendorName } from '@aepkit/model/activity';
import { ownString } from '@aepkit/utils';

/** The maximum gap between a hook call and the matching transcript line. */
export const MATCH_WINDOW_MS = 5000;

/**
 * Identifies a call without an id, as in Gemini CLI, by its tool and input. Returns undefined for a
 * call's end, at capture level `none`, and if only the transcript has an id, since its input may
 * then be formatted differently from the hook's.
 */
export function toCallSignature({ data }: AepEvent): string | undefined {
  const digest = ownString(data, 'args_digest');
  return digest === undefined || ownString(data?.tool, 'call_id') !== undefined
    ? undefined
    : `${ownString(data?.tool, 'name')} ${digest}`;
}

/**
 * Returns a key for an imported Event of a call with a numbered id, since earlier versions gave it
 * another Event id. A denial shares its key with the marker that accompanies it.
 */
export function toNumberedCallKey({ type, time, data }: AepEvent): string | undefined {
  const call = ownString(data?.tool, 'call_id');
  if (call === undefined || !isNumbered(call)) return undefined;
  const kind = vendorName(type) === undefined ? type : 'marker';
  return `${kind} ${call} ${ownString(data, 'subagent')} ${time}`;
}

/** Returns a key for a turn's start or end, or for the marker of an unfinished call. */
export function toBoundary(event: AepEvent): string | undefined {
  if (vendorName(event.type) === 'tool.unfinished') return `unfinished ${event.cause ?? event.id}`;
  return event.type.startsWith('run.') && event.run !== undefined ? toMatchKey(event) : undefined;
}

/** Returns a key that's the same whether an Event came from a hook or from a transcript. */
export function toMatchKey({ type, run = '', subject, time, data }: AepEvent): string | undefined {
  if (vendorName(type) === 'message.replied') return `message ${subject}`;
  if (type === 'session.started') return 'session';
  // Compactions have no id, so those of the same minute count as one.
  if (type === 'session.compacted') return `compacted ${Math.round(timeMs(time) / 60_000)}`;
  if (vendorName(type) === 'run.usage') return `usage ${run}`;
  if (vendorName(type) === 'session.named') return `name ${ownString(data, 'name')}`;
  if (vendorName(type) === 'message.submitted') return `prompt ${run} ${ownString(data, 'text')}`;
  if (type === 'run.started') return `start ${run}`;
  if (type.startsWith('run.') || vendorName(type) === 'run.answer') return `end ${run}`;
  const call = ownString(data?.tool, 'call_id');
  return call === undefined
    ? undefined
    : `${type === 'tool.requested' ? 'call' : 'result'} ${call}`;
}
