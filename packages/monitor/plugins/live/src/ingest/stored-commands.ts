import type { AdapterOptions } from '@aepkit/adapter-kit';
import { type WireEvent, wireEvent } from '@aepkit/envelope';
import { lowerData } from '@aepkit/taxonomy';
import { ceilingOf, lowerLevel, resolveCeilings } from '@aepkit/taxonomy/producer';
import { defined } from '@aepkit/utils';

/** Longer text is stored cut, which also limits the work of redaction. */
const MAX_CONTENT_BYTES = 65_536;

/**
 * Returns a command as it may be stored: with what a person typed at the capture level. A command
 * without such text stays as it is.
 */
export function lowerCommand(command: WireEvent, options: Omit<AdapterOptions, 'host'>): WireEvent {
  const { type, agent, session = '', data } = command.event;
  if (data === undefined) return command;

  // An answer belongs to its request, so it never shows more than requests do.
  const ceilings = resolveCeilings(options);
  const level = lowerLevel(ceilingOf(ceilings, type), ceilingOf(ceilings, 'attention.answered'));
  const { redactor, secrets, findStranger } = options;
  // A command is invalid without its payload (AEP-0004 §5), so `none` counts as `metadata`.
  const lowered = lowerData(type, data, level === 'none' ? 'metadata' : level, {
    agent,
    redactor: redactor?.remembering?.(secrets?.of(session, findStranger?.(session))) ?? redactor,
    maxBytes: MAX_CONTENT_BYTES,
  });
  if (JSON.stringify(lowered.data) === JSON.stringify(data)) return command;
  const event = defined({ ...command.event, capture: lowered.capture, data: lowered.data });
  // The command has passed the limit of this endpoint, and its target may have it already.
  return wireEvent(event, { maxBytes: Number.MAX_SAFE_INTEGER });
}
