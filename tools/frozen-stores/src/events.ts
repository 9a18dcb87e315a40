// The Events that go into every log. They have what a store is most likely to get wrong.

/** The agent of all these Events. Readers filter by it, since a monitor holds others too. */
export const AGENT = 'archivist';

function sourceOf(session: string): string {
  return `aep://laptop/agent/${AGENT}/session/${encodeURIComponent(session)}`;
}

export function toLine(session: string, seq: number, more: object = {}): string {
  return JSON.stringify({
    aep: '0.1',
    id: `${Buffer.from(session).toString('hex')}-${seq}`,
    type: 'progress.status',
    time: new Date(Date.UTC(2026, 0, 1, 12, 0, seq)).toISOString(),
    source: sourceOf(session),
    agent: AGENT,
    session,
    seq,
    capture: 'full',
    data: { message: `Step ${seq}` },
    ...more,
  });
}

const call = { name: 'shell', call_id: 'c1' };

/** Sent before any reader has saved its place. */
export const EARLY_LINES: readonly string[] = [
  toLine('shop/1', 0, { type: 'session.started', data: { client: { name: AGENT } } }),
  toLine('shop/1', 1, { type: 'run.started', run: 'r1', data: { prompt: 'Count the marmalade' } }),
  toLine('shop/10', 0),
  toLine('größe 😀', 0, { data: { message: 'A NUL \0, half a pair \ud83d and 日本語' } }),
  // Parsing and serializing this again would change it.
  toLine('shop/10', 1, { data: { message: 'é', count: 1 } })
    .replace('"é"', '"\\u00e9"')
    .replace(':1}}', ': 12345678901234567890.0 }}'),
];

/** Sent to a reader that's still connected, so its bookmark names them. */
export const LIVE_LINES: readonly string[] = [
  toLine('shop/1', 2, { type: 'tool.requested', run: 'r1', data: { tool: call, args: {} } }),
  toLine('shop/10', 2),
];

/** Sent after every reader has left. */
export const LATE_LINES: readonly string[] = [
  toLine('shop/1', 3, {
    type: 'tool.completed',
    run: 'r1',
    data: { tool: call, result: `${'jar '.repeat(1500)}quince` },
  }),
  toLine('shop/1', 4, { type: 'run.finished', run: 'r1', data: { summary: 'There are 1,500.' } }),
  toLine('shop/10', 0, { id: 'restarted', epoch: 1 }),
  toLine('größe 😀', 1),
];

const toCommand = (id: string): string =>
  toLine('steered', 0, {
    id,
    type: 'control.cancel',
    source: 'aep://laptop/console',
    agent: 'scribe',
    seq: undefined,
    data: { scope: 'session' },
  });

/** A command has no position, so a log stores it with the Event before it, if there is one. */
export const STEERED_LINES: readonly string[] = [
  toCommand('too-early'),
  toLine('steered', 0, { agent: 'scribe' }),
  toCommand('cancel'),
  toLine('steered', 1, { agent: 'scribe' }),
];

/** A log that can erase keeps it without its text. */
export const ERASED_LINE: string = toLine('erased', 0, { agent: 'scribe' });

/** No replay includes it, since it has no session. */
export const HEARTBEAT: string = JSON.stringify({
  aep: '0.1',
  id: 'heartbeat',
  type: 'agent.heartbeat',
  time: '2026-01-01T12:00:00Z',
  source: `aep://laptop/agent/${AGENT}`,
  agent: AGENT,
});
