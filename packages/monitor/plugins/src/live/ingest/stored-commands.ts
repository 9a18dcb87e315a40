import type { AdapterOptions } from '@aepkit/adapters/kit';
import { type WireEvent, wireEvent } from '@aepkit/envelope';
import { lowerData } from '@aepkit/taxonomy';
import { ceilingOf, lowerLevel, resolveCeilings } from '@aepkit/taxonomy/internal';
import { defined } from '@aepkit/utils';

/** Longer text is truncated, which also bounds the cost of redacting it. */
const MAX_CONTENT_BYTES = 65_536;

/** Lowers the text that a user typed into a command to the capture level, for storage. */
export function lowerCommand(command: WireEvent, options: Omit<AdapterOptions, 'host'>): WireEvent {
  const { type, agent, session = '', data } = command.event;
  if (data === undefined) return command;

  // An answer is never stored at a higher level than its request.
  const ceilings = resolveCeilings(options);
  const level = lowerLevel(ceilingOf(ceilings, type), ceilingOf(ceilings, 'attention.answered'));
  const { redactor, secrets, findStranger } = options;
  // A command is invalid without its payload (AEP-0004 §5), so `none` counts as `metadata`.
  const lowered = lowerData(type, data, level === 'none' ? 'metadata' : level, {
    agent,
    redactor: redactor?.remembering?.(secrets?.of(session, findStranger?.(session))) ?? redactor,
    maxBytes: MAX_CONTENT_BYTES,
    // The record of a vendor command has to say what was asked for.
    unlisted: 'verbatim',
  });
  if (JSON.stringify(lowered.data) === JSON.stringify(data)) return command;
  const event = defined({ ...command.event, capture: lowered.capture, data: lowered.data });
  // The command has already passed the size check, and may have reached its target.
  return wireEvent(event, { maxBytes: Number.MAX_SAFE_INTEGER });
}
