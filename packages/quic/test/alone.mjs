// Runs where only this package is installed; see tools/packaging/README.md.
export const expected = [['hello']];

export const run = ({ logged }) => logged;
