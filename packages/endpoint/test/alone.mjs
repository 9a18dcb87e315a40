// Runs in a project that has only this package installed: see tools/packaging/README.md.
export const expected = ['{"text":"hello"}', '200 403'];

export function run({ logged }) {
  return logged.map((line) => line.join(' '));
}
