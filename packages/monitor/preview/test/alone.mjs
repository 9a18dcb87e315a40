// Runs where the package is installed alone: see tools/packaging/README.md.
export const expected = [['same', 'apple'], ['added', 'lychee'], ['echo ok\\u00a0#; reboot']];

export function run({ logged }) {
  return logged;
}
