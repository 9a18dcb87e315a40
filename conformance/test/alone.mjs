// Runs where the package is installed alone: see tools/packaging/README.md.
export const expected = true;

// The README's program uses JSON.parse, which loses digits of large integers.
export const run = ({ logged }) =>
  logged.some(([title]) => title.startsWith('matches an integer beyond 2^53 with itself'));
