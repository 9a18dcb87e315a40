import { type AepEvent, type JsonObject, parseEvent, type WireEvent } from '@aepkit/envelope';

import { registry } from '../src/index.js';

const FOREIGN = new Set([
  'control.attention.respond',
  'control.cancel',
  'control.pause',
  'control.resume',
  'attention.routed',
]);

type Attributes = Partial<Omit<AepEvent, 'data'>> & { readonly data?: JsonObject | undefined };

let counter = 0;

function scopeAttributes(type: string): object {
  if (type.startsWith('agent.')) return {};
  const isForeign = FOREIGN.has(type) || /^x\.[^.]+\.control\./.test(type);
  return isForeign ? { session: 's1' } : { session: 's1', seq: counter };
}

/** A valid Event of a type. `seq` counts up by default. */
export function event(type: string, attributes: Attributes = {}): AepEvent {
  counter += 1;
  const made = {
    aep: '0.1',
    id: `e${counter}`,
    type,
    time: '2026-01-02T03:04:05Z',
    source: 'aep://host/agent/a',
    agent: 'a',
    ...scopeAttributes(type),
    ...attributes,
  };
  return Object.fromEntries(
    Object.entries(made).filter(([, value]) => value !== undefined),
  ) as unknown as AepEvent;
}

/** The same, with its text. */
export function wire(type: string, attributes: Attributes = {}): WireEvent {
  return parseEvent(JSON.stringify(event(type, attributes)));
}

/** An Event made of the required members and further ones as text. */
export function wireText(type: string, members: string): WireEvent {
  return parseEvent(
    `{"aep":"0.1","id":"e","type":"${type}","time":"2026-01-02T03:04:05Z","source":"aep://host/agent/a","agent":"a"${type.startsWith('agent.') ? '' : ',"session":"s1","seq":1'}${members}}`,
  );
}

export const TYPES: readonly string[] = registry.map((entry) => entry.type);
