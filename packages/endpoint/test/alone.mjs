// Runs in a project that has only this package installed: see tools/packaging/README.md.
export const expected = '{"text":"hello"}';

export function run({ logged }) {
  return logged[0][0];
}
