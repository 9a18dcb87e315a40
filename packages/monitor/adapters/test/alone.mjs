// Runs where the package is installed alone: see tools/packaging/README.md.
import { adapter } from '@aepkit/adapters/claude-code';

export const expected = ['session.started', 'session.ended'];

export function run() {
  const claude = adapter.create({ host: 'laptop' });
  const calls = [
    { session_id: 's', hook_event_name: 'SessionStart', source: 'startup' },
    { session_id: 's', hook_event_name: 'SessionEnd', reason: 'other' },
  ];
  return calls.flatMap((call) => claude.handle(call)).map(({ event }) => event.type);
}
