import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, globSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';

import { vi } from 'vitest';

const run = promisify(execFile);
const [INITDB] = globSync(
  ['/usr/lib/postgresql/*/bin', ...(process.env.PATH ?? '').split(delimiter)].map((folder) =>
    join(folder, 'initdb'),
  ),
).map((path) => realpathSync(path));
/** PostgreSQL does not run as root. */
const NOBODY = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;
const PASSWORD = 'a p@ss/word+%';

/** Whether a PostgreSQL server is installed. */
export const hasPostgres = INITDB !== undefined;

export async function unusedPort(): Promise<number> {
  await using server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Starts a PostgreSQL server on loopback, in a new folder. */
export async function startPostgres() {
  if (INITDB === undefined) {
    throw new Error('PostgreSQL is not installed. On Debian: apt-get install postgresql');
  }
  const cwd = mkdtempSync(join(tmpdir(), 'aepkit-postgres-'));
  if (NOBODY !== undefined) chownSync(cwd, NOBODY.uid, NOBODY.gid);
  const port = await unusedPort();
  const options = {
    cwd,
    ...NOBODY,
    env: {
      LC_ALL: 'C',
      PGHOST: '127.0.0.1',
      PGPORT: String(port),
      PGUSER: 'aepkit',
      PGPASSWORD: PASSWORD,
    },
  };
  const tool = (name: string, args: string) =>
    run(join(dirname(INITDB), name), args.split(' '), options);
  const start = async (folder: string) => {
    const child = spawn(
      join(dirname(INITDB), 'postgres'),
      ['-D', folder, '-h', '127.0.0.1', '-k', '', '-F'],
      { ...options, stdio: 'ignore' },
    );
    const quit = (): void => void child.kill('SIGQUIT');
    process.once('exit', quit);
    const exit = once(child, 'exit').then(() => process.off('exit', quit));
    await vi.waitUntil(
      () => child.exitCode !== null || tool('pg_isready', '-q').catch(() => false),
      60_000,
    );
    if (child.exitCode !== null) throw new Error('PostgreSQL did not start');
    const stop = async (signal: NodeJS.Signals): Promise<void> => {
      child.kill(signal);
      await exit;
    };
    return { folder, stop };
  };
  writeFileSync(join(cwd, 'password'), PASSWORD);
  if (NOBODY !== undefined) chownSync(join(cwd, 'password'), NOBODY.uid, NOBODY.gid);
  await tool('initdb', '-D first -U aepkit -E UTF8 -A scram-sha-256 --pwfile password --no-sync');
  let server = await start('first');
  return {
    url: `postgres://aepkit@127.0.0.1:${port}/postgres`,
    password: PASSWORD,
    /** Makes a copy that gets no later commits, like a standby that lags. */
    copy: (folder: string) => tool('pg_basebackup', `-D ${folder} --checkpoint fast --no-sync`),
    /** Receives commits as a standby does. Returns a function that ends this. */
    connectStandby() {
      const receiving = tool('pg_receivewal', '-D . --no-sync --no-loop');
      receiving.catch(() => undefined);
      return () => void receiving.child.kill();
    },
    /**
     * Kills the server, and starts it again, or a copy in its place. That fails until the old
     * connections have ended.
     */
    async crash(folder = server.folder) {
      await server.stop('SIGKILL');
      server = await vi.waitFor(() => start(folder), 120_000);
    },
    async remove() {
      await server.stop('SIGQUIT');
      rmSync(cwd, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}
