// Runs where only this package is installed; see packaging/README.md.
export const expected = [['HELLO'], ['{"id":7}', 1]];

export const run = ({ logged }) => logged;
