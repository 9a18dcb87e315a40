// Runs where the package is installed alone: see tools/packaging/README.md.
export const expected = [['Bash failed: make'], ['your-turn', 0, 1]];

export function run({ programs: [{ report }], logged }) {
  const event = {
    aep: '0.1',
    time: '2026-01-01T00:00:00Z',
    source: 'aep://h/agent/a',
    agent: 'a',
    session: 's',
  };
  const data = { tool: { name: 'Bash' }, args: { command: 'make' }, error: {} };
  report(event.source, 's', [
    { ...event, id: '1', seq: 1, type: 'tool.requested', data },
    { ...event, id: '2', seq: 2, type: 'tool.failed', cause: '1', data },
  ]);
  return logged;
}
