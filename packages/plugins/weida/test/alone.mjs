// Runs where only this package is installed; see tools/packaging/README.md.
export const expected = [['weida at weida+inproc://events']];

export const run = ({ logged }) => logged;
