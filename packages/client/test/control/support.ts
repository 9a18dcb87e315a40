import type { WireEvent } from '@aepkit/envelope';
import { buildWire, type EventOverrides } from '@aepkit/testkit';

export const CORE = [
  'control.attention.respond',
  'control.cancel',
  'control.pause',
  'control.resume',
] as const;

export function commandOf(overrides: EventOverrides = {}): WireEvent {
  return buildWire({
    type: 'control.pause',
    source: 'aep://desk/agent/desk',
    agent: 'desk',
    seq: undefined,
    data: undefined,
    ...overrides,
  });
}

export function requestOf(
  data: Record<string, unknown>,
  overrides: EventOverrides = {},
): WireEvent {
  return buildWire({
    type: 'attention.requested',
    severity: 'notice',
    capture: 'redacted',
    data: { prompt: 'May I?', ...data },
    ...overrides,
  });
}
