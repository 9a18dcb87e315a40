// Runs where the package is installed alone: see tools/packaging/README.md.
export const expected = ['run.started'];

export const run = ({ programs: [{ onHook }] }) =>
  onHook('{"session_id":"s","hook_event_name":"Prompt"}').map((json) => JSON.parse(json).type);
