import { isCommand, type WireEvent, wireEvent } from '@aepkit/envelope';
import { lowerData } from '@aepkit/taxonomy';
import { defined } from '@aepkit/utils';

/**
 * Strips typed text from a command, since it could be a password, but keeps the chosen option.
 * Other Events are returned unchanged.
 */
export function withoutAnswerText(wire: WireEvent): WireEvent {
  const { type, agent, data } = wire.event;
  if (data === undefined || !isCommand(type)) return wire;
  const lowered = lowerData(type, data, 'metadata', { agent });
  if (JSON.stringify(lowered.data) === JSON.stringify(data)) return wire;
  const event = defined({ ...wire.event, capture: lowered.capture, data: lowered.data });
  return wireEvent(event, { maxBytes: Infinity });
}
