// Runs in a project that has only this package installed: see tools/packaging/README.md.
export const expected = [['session.started', { session: 's1', epoch: 0, seq: 0 }]];

export const run = ({ logged }) => logged;
