// Runs in a project that has only this package installed: see tools/packaging/README.md.
export const expected = ['{"status":"ok"}', '200 403'];

export function run({ logged }) {
  return logged.map((line) => line.join(' '));
}
