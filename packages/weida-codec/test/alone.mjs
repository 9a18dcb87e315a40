// Runs where only this package is installed; see tools/packaging/README.md.
export const expected = [['/md', true], ['1.0842']];

export const run = ({ logged }) => logged;
