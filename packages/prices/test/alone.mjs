// Runs where the package is installed alone: see tools/packaging/README.md.
export const expected = [['0.12'], [undefined]];

export function run({ logged }) {
  return logged;
}
