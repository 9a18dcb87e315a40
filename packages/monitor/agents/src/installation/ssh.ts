import { userInfo } from 'node:os';

import { ignoreErrors, quoteWord } from '@aepkit/utils';

import type { Environment } from './programs/trust.js';

/**
 * Returns the `ssh` command that makes a loopback URL work on the user's own computer. Undefined
 * for any other URL, and outside an SSH session.
 */
export function tunnelCommand(url: string, env: Environment): string | undefined {
  const { hostname, port } = new URL(url);
  const [, , server, sshPort = '22'] = env.SSH_CONNECTION?.split(' ') ?? [];
  if (server === undefined || hostname !== '127.0.0.1' || port === '') return undefined;

  const user = ignoreErrors(() => userInfo().username);
  const words = ['ssh', '-L', `${port}:${hostname}:${port}`];
  if (sshPort !== '22') words.push('-p', sshPort);
  words.push(user === undefined ? server : `${user}@${server}`);
  return words.map(quoteWord).join(' ');
}
