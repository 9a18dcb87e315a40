// Runs where the package is installed alone: see tools/packaging/README.md.
import { startInProcess } from '@aepkit/commands/testing';

export const expected = { code: 0, stdout: '', stderr: '0 Events, 0 errors, 0 warnings\n' };

export const run = ({ programs: [{ main }] }) =>
  startInProcess((host) => main(host, ['validate', '-']), { input: '' }).exit;
