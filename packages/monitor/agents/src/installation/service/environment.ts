import { resolve } from 'node:path';

import { expandHome } from '@aepkit/utils/files';

import { cleanPath } from '../programs/trust.js';

/**
 * The paths that the CLI and the service have to agree on. The service doesn't inherit the rest of
 * the environment, which can contain secrets.
 */
const PATH_VARIABLES = [
  'XDG_CONFIG_HOME',
  'XDG_DATA_HOME',
  'XDG_STATE_HOME',
  'AEP_CONFIG',
  'AEP_DATA',
  'AEP_STATE',
  'NODE_EXTRA_CA_CERTS',
];

/**
 * Returns the variables that the service inherits from this process.
 *
 * @param pathVariables additional path variables, such as those that relocate agents' folders
 */
export function selectVariables(
  pathVariables: readonly string[],
): Readonly<Record<string, string>> {
  const { AEP_PORT = '' } = process.env;
  const env: Record<string, string> = { PATH: cleanPath() };
  if (AEP_PORT !== '') env.AEP_PORT = AEP_PORT;

  for (const name of [...PATH_VARIABLES, ...pathVariables]) {
    const path = process.env[name] ?? '';
    if (path !== '') env[name] = resolve(expandHome(path));
  }
  return env;
}
