// Events of 650 bytes, a typical size for a tool call without its text.
import { createExcerpts } from './transcripts.mjs';

const NOTE = 'x'.repeat(650);

/** Every id starts with this, so that a consumer can count Events without parsing them. */
export const ID_PREFIX = '01J9ZK3V5M';

/**
 * Returns a function that picks a tool's output, which brings an Event to about 4 KB. Most real
 * output has a character beyond Latin-1, and that makes a string much slower to encode.
 */
export function createOutputs() {
  const excerpt = createExcerpts(3300, 'packages/hub');
  return () => `✓ ${excerpt()}`;
}

/** Returns the JSON text of an Event of about 650 bytes, plus its searchable `result`, if any. */
export function eventText(
  seq,
  {
    session = 's1',
    id = `${ID_PREFIX}${String(seq).padStart(16, '0')}`,
    severity = 'info',
    type = 'tool.completed',
    bytes = 650,
    result,
  } = {},
) {
  const event = {
    aep: '0.1',
    id,
    type,
    time: '2026-05-04T10:11:12.345Z',
    source: `aep://host/agent/claude-code/session/${session}`,
    agent: 'claude-code',
    session,
    run: 'run-1',
    seq,
    severity,
    capture: 'metadata',
    data: {
      tool: { name: 'Bash', call_id: `toolu_${seq}` },
      duration_ms: 1234,
      exit_code: 0,
      note: '',
    },
  };
  const short = JSON.stringify(event).length;
  event.data.note = NOTE.slice(0, Math.max(0, bytes - short));
  if (result === undefined) return JSON.stringify(event);
  const data = { ...event.data, result_redacted: { stdout: result } };
  return JSON.stringify({ ...event, capture: 'redacted', data });
}
