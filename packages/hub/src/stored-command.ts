import { isCommand, type WireEvent, wireEvent } from '@aepkit/envelope';
import { lowerData } from '@aepkit/taxonomy';
import { defined } from '@aepkit/utils';

/**
 * Returns a command without anything that a person has typed, which could be a password. The option
 * that they chose stays. Other Events are returned as they are.
 */
export function withoutAnswerText(wire: WireEvent): WireEvent {
  const { type, agent, data } = wire.event;
  if (data === undefined || !isCommand(type)) return wire;
  const lowered = lowerData(type, data, 'metadata', { agent });
  if (JSON.stringify(lowered.data) === JSON.stringify(data)) return wire;
  const event = defined({ ...wire.event, capture: lowered.capture, data: lowered.data });
  return wireEvent(event, { maxBytes: Infinity });
}
