// Runs where the package is installed alone: see tools/packaging/README.md.
export const expected = [
  ['curl -u me:[REDACTED:secret] https://h # ask [REDACTED:pii], see ~/x'],
  [{ env: [{ name: 'DB_PASSWORD', value: '[REDACTED:secret]' }], note: '[REDACTED:secret]', n: 1 }],
  ['Sign in as admin with [REDACTED:secret]'],
  ['[REDACTED:secret] has badge [REDACTED:secret]'],
];

export const run = ({ logged }) => logged;
