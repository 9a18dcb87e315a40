import { createRequire } from 'node:module';
import { join } from 'node:path';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import type { Session } from '@aepkit/model/api';
import { type Client, createClient } from '@aepkit/model/api/client';
import { type Launched, launchNode, type TempDir, tempDir } from '@aepkit/testkit';

import { until } from './until.ts';

const AEP = join(
  createRequire(import.meta.url).resolve('@aepkit/cli/package.json'),
  '../bin/aep.js',
);
const FIXED_HOST = new URL('fixed-host.ts', import.meta.url);

type Environment = Readonly<Record<string, string | undefined>>;

/** A user's home folder. */
export interface Home extends TempDir {
  /** The data folder. */
  readonly data: string;
  readonly env: Environment;
}

export interface Monitor extends AsyncDisposable {
  readonly url: string;
  /** Calls the API as the owner. */
  readonly api: Client;
  readonly ownerToken: string;
}

/** Creates a home folder whose data folder is `data`, on every system. */
export async function createHome(): Promise<Home> {
  const folder = await tempDir();
  const env = {
    HOME: folder.path,
    USERPROFILE: folder.path,
    AEP_DATA: folder.file('data'),
    NODE_OPTIONS: `--import=${FIXED_HOST.href}`,
    // No real agent or Tailscale may be found.
    PATH: folder.file('bin'),
    NO_COLOR: '1',
    BROWSER: 'none',
  };
  return { ...folder, data: env.AEP_DATA, env };
}

export function launchAep(home: Home, args: readonly string[], env: Environment = {}): Launched {
  return launchNode(AEP, { args, env: { ...home.env, ...env }, cwd: home.path, input: '' });
}

/** Runs `aep`, and returns the lines that it printed. Rejects if it fails. */
export async function aep(
  home: Home,
  args: readonly string[],
  env?: Environment,
): Promise<string[]> {
  const { code, stdout, stderr } = await launchAep(home, args, env).exit;
  if (code !== 0) throw new Error(`aep ${args.join(' ')} failed:\n${stdout}${stderr}`);
  return stdout.split('\n').filter((line) => line !== '');
}

export async function startMonitor(home: Home, args: readonly string[] = []): Promise<Monitor> {
  const monitor = launchAep(home, ['monitor', '--port', '0', ...args]);
  const [url] = await monitor.output(/http:\/\/127\.0\.0\.1:\d+/);
  const ownerToken = (await proveOwner(join(home.data, 'owner-token')))?.token ?? '';
  return {
    url,
    ownerToken,
    api: createClient({ url, token: ownerToken }),
    async [Symbol.asyncDispose]() {
      await monitor.stop();
    },
  };
}

/** Waits for a session, and returns it. */
export function findSession(api: Client, name: string): Promise<Session> {
  return until(async () => {
    const { sessions } = await api.call('GET /api/sessions');
    return sessions.find(({ session }) => session === name);
  });
}
