// Runs where only this package is installed; see tools/packaging/README.md.
export const expected = [['{"accepted":1}']];

export const run = ({ logged }) => logged;
