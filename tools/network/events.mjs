/** The Events go to these sessions in turn. */
export const SESSIONS = ['s0', 's1', 's2', 's3'];
export const EVENTS = 100_000;

/** Returns the Event with a number. It is the same in each run of the uploader. */
export function createEvent(number) {
  const session = SESSIONS[number % SESSIONS.length];
  return {
    aep: '0.1',
    id: `e${number}`,
    type: 'progress.status',
    time: '2026-01-01T00:00:00Z',
    source: 'aep://laptop/agent/uploader',
    agent: 'uploader',
    session,
    seq: Math.floor(number / SESSIONS.length),
    // AEP lets an endpoint drop Events below this severity for a slow reader (AEP-0003 §8.4).
    severity: 'notice',
    data: { phase: `step-${number}` },
  };
}
