// Runs npm as a new user would.
import { existsSync, realpathSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Errors of npm that are not the fault of our packages. */
export const NETWORK_CODES = /ETIMEDOUT|ECONNRESET|ECONNREFUSED|EAI_AGAIN|ERR_SOCKET_TIMEOUT/;

const OF_MACHINE =
  /^(PATH|SystemRoot|TEMP|TMP|TMPDIR|npm_config_(registry|globalconfig|cafile|ca|strict_ssl)|(https?|no)_proxy|NODE_EXTRA_CA_CERTS)$/i;

/**
 * Returns an environment with the registry, certificates and proxy of the machine, but no settings
 * of the user. It passes the machine's settings file explicitly: npm searches for it next to its
 * Node, which is a different one here.
 */
export function npmEnvironment(home: string): NodeJS.ProcessEnv {
  const passed = Object.entries(process.env).filter(([name]) => OF_MACHINE.test(name));
  return {
    ...Object.fromEntries(passed),
    HOME: home,
    USERPROFILE: home,
    npm_config_cache: join(home, 'cache'),
    npm_config_update_notifier: 'false',
  };
}

/** Returns the script of npx. It runs with the first Node on the PATH. */
export function findNpx(): string {
  const files = (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, 'npx'));
  return realpathSync(files.find((file) => existsSync(file)) ?? 'npx');
}
