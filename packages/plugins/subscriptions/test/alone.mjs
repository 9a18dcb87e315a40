// Runs where only this package is installed; see tools/packaging/README.md.
export const expected = ['/subscriptions'];

export const run = ({ logged }) => logged.map(([url]) => new URL(url).pathname);
