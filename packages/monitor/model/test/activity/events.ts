import type { AepEvent, JsonObject } from '@aepkit/envelope';

export const SOURCE = 'aep://box/agent/a';
export const START = Date.parse('2026-01-01T00:00:00Z');

type Given = Omit<Partial<AepEvent>, 'data' | 'time'> & {
  readonly at?: number;
  readonly data?: JsonObject;
};

/**
 * Returns a function that writes the Events of one session, a second apart. `at`: seconds since the
 * start.
 */
export function writer(): (type: string, given?: Given) => AepEvent {
  let seq = -1;
  return (type, { at, data, ...given } = {}) => {
    seq += 1;
    const time = new Date(START + (at ?? seq) * 1000).toISOString();
    return {
      aep: '0.1',
      id: `e${seq}`,
      type,
      source: SOURCE,
      agent: 'a',
      session: 's',
      seq,
      time,
      ...(data === undefined ? {} : { data }),
      ...given,
    };
  };
}
