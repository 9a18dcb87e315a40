// Runs where the package is installed alone: see tools/packaging/README.md. No server is there, so
// this only shows that the client loads and connects.
export const expected = 'unavailable';

export const run = ({ programs: [{ openServer }] }) =>
  openServer('postgres://aepkit@127.0.0.1:9/aepkit', 'a-token').catch(({ code }) => code);
