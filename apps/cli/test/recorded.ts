import { readFileSync } from 'node:fs';

type Payload = Readonly<Record<string, unknown>> & { readonly session_id: string };

const all = readFileSync(
  new URL(
    '../../../packages/monitor/adapters/recordings/claude-code/sessions.jsonl',
    import.meta.url,
  ),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => (JSON.parse(line) as { payload: Payload }).payload);

/**
 * Hook calls of four recorded sessions: tool success, tool failure, permission approved, permission
 * denied.
 */
export const recordedSessions: readonly (readonly Payload[])[] = [
  ...new Set(all.map(({ session_id }) => session_id)),
].map((id) => all.filter(({ session_id }) => session_id === id));
