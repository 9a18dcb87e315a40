import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  chownSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';

import { reservePort } from './ports.js';
import { findProgram } from './programs.js';
import { selfSigned } from './self-signed.js';

const run = promisify(execFile);
const INITDB = findProgram('initdb', '/usr/lib/postgresql/*/bin');
const PGBOUNCER = findProgram('pgbouncer');
/** PostgreSQL does not run as root. */
const NOBODY = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;
const PASSWORD = 'a p@ss/word+%';

/** Whether a PostgreSQL server is installed. */
export const hasPostgres: boolean = INITDB !== undefined;
/** Whether PgBouncer is installed. */
export const hasPooler: boolean = PGBOUNCER !== undefined;

/** A running server. Its superuser is `aepkit`. */
export interface PostgresServer {
  /** Address of the database `postgres`, without the password. */
  readonly url: string;
  readonly password: string;
  readonly port: number;
  /** The process that starts all the others. */
  readonly pid: number;
  /** Path of the certificate of a `hosted` server. */
  readonly certificate: string;
  /** Creates an empty database, and returns its name and address. */
  createDatabase(): Promise<{ name: string; url: string }>;
  /** Runs statements as the superuser, each in its own transaction. Prints only the values. */
  sql(database: string, ...statements: readonly string[]): Promise<{ stdout: string }>;
  /** Returns a database as SQL that {@link sql} can run. */
  dump(database: string): Promise<string>;
  /** Starts the server again, as a standby. */
  becomeStandby(): Promise<void>;
  /** Starts a standby that dials `port`, and makes commits wait for it. It ends with `remove`. */
  startStandby(port: number): Promise<void>;
  /** Promotes that standby, and returns its port. This server stays up. */
  promoteStandby(): Promise<number>;
  /** Changes `default_transaction_read_only`, also for the connections that are open. */
  setReadOnly(isReadOnly: boolean): Promise<void>;
  /** Starts PgBouncer in transaction mode, with further lines of its settings. It dials `port`. */
  startPooler(more: string, port?: number): Promise<AsyncDisposable & { port: number }>;
  /** Makes a copy that gets no later commits, like a standby that lags. */
  copy(folder: string): Promise<unknown>;
  /** Receives commits as a standby does. Returns a function that ends this. */
  connectStandby(): () => void;
  /** Kills the server, and starts it again, or a copy in its place. */
  crash(folder?: string): Promise<void>;
  remove(): Promise<void>;
}

/** Retries for two minutes. Benchmarks start servers too, so vitest isn't available. */
async function retry<T>(attempt: () => Promise<T>): Promise<T> {
  const deadline = performance.now() + 120_000;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > deadline) throw error;
      await setTimeout(50);
    }
  }
}

/**
 * Starts a PostgreSQL server on loopback, in a new folder. With `hosted`, it has a certificate of
 * its own authority, and admits the user `tls_only` only with TLS. Only with `fsync` does it wait
 * for the disk.
 */
export async function startPostgres({
  hosted = false,
  fsync = false,
}: { hosted?: boolean; fsync?: boolean } = {}): Promise<PostgresServer> {
  if (INITDB === undefined) {
    throw new Error('PostgreSQL is not installed. On Debian: apt-get install postgresql');
  }
  const bin = dirname(realpathSync(INITDB));
  const cwd = mkdtempSync(join(tmpdir(), 'aepkit-postgres-'));
  if (NOBODY !== undefined) chownSync(cwd, NOBODY.uid, NOBODY.gid);
  const port = await reservePort();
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
  const tool = (name: string, args: string) => run(join(bin, name), args.split(' '), options);
  const sql = (database: string, ...statements: readonly string[]) =>
    run(
      join(bin, 'psql'),
      [
        '-At',
        '-v',
        'ON_ERROR_STOP=1',
        '-d',
        database,
        ...statements.flatMap((each) => ['-c', each]),
      ],
      options,
    );
  const start = async (folder: string, at = port) => {
    const child = spawn(
      join(bin, 'postgres'),
      ['-D', folder, '-h', '127.0.0.1', '-p', String(at), '-k', '', `--fsync=${fsync}`],
      { ...options, stdio: 'ignore' },
    );
    const quit = (): void => void child.kill('SIGQUIT');
    process.once('exit', quit);
    const exit = once(child, 'exit').then(() => process.off('exit', quit));
    await retry(async () => child.exitCode ?? (await tool('pg_isready', `-q -p ${at}`)));
    if (child.exitCode !== null) throw new Error('PostgreSQL did not start');
    const stop = async (signal: NodeJS.Signals): Promise<void> => {
      child.kill(signal);
      await exit;
    };
    return { folder, port: at, pid: child.pid!, stop };
  };
  const write = (name: string, text: string): string => {
    writeFileSync(join(cwd, name), text, { mode: 0o600 });
    if (NOBODY !== undefined) chownSync(join(cwd, name), NOBODY.uid, NOBODY.gid);
    return join(cwd, name);
  };
  write('password', PASSWORD);
  await tool('initdb', '-D first -U aepkit -E UTF8 -A scram-sha-256 --pwfile password --no-sync');
  if (hosted) {
    const { cert, key } = selfSigned();
    write('first/server.crt', cert);
    write('first/server.key', key);
    write(
      'first/pg_hba.conf',
      'hostnossl all tls_only all reject\nhost all all all scram-sha-256\n',
    );
    appendFileSync(join(cwd, 'first/postgresql.conf'), 'ssl = on\n');
  }
  let databases = 0;
  let server = await start('first');
  let standby: typeof server | undefined;
  return {
    url: `postgres://aepkit@127.0.0.1:${port}/postgres`,
    password: PASSWORD,
    port,
    get pid() {
      return server.pid;
    },
    certificate: join(cwd, 'first/server.crt'),
    async createDatabase() {
      databases += 1;
      const name = `database_${databases}`;
      await tool('createdb', name);
      return { name, url: `postgres://aepkit@127.0.0.1:${port}/${name}` };
    },
    sql,
    async dump(database: string) {
      const { stdout } = await tool('pg_dump', `--inserts --no-owner ${database}`);
      // Leave out comments and psql's own commands, which differ between its versions.
      return stdout.replaceAll(/^(?:--.*|\\.*|SET transaction_timeout.*)?\n/gm, '');
    },
    async becomeStandby() {
      await server.stop('SIGINT');
      write(`${server.folder}/standby.signal`, '');
      server = await start(server.folder);
    },
    async startStandby(through: number) {
      await tool('pg_basebackup', `-p ${through} -D standby -R --checkpoint fast --no-sync`);
      standby = await start('standby', await reservePort());
      await sql(
        'postgres',
        "ALTER SYSTEM SET synchronous_standby_names = '*'",
        'SELECT pg_reload_conf()',
      );
      // Fails with a division by zero until the standby counts.
      const check = "SELECT 1 / count(*) FROM pg_stat_replication WHERE sync_state = 'sync'";
      await retry(() => sql('postgres', check));
    },
    async promoteStandby() {
      await tool('pg_ctl', 'promote -D standby');
      return standby!.port;
    },
    async setReadOnly(isReadOnly: boolean) {
      const name = 'default_transaction_read_only';
      await sql('postgres', `ALTER SYSTEM SET ${name} = ${isReadOnly}`, 'SELECT pg_reload_conf()');
      // Once a new connection has the value, the open ones have been signaled.
      const check = `SELECT 1 / count(*) WHERE current_setting('${name}')::boolean = ${isReadOnly}`;
      await retry(() => sql('postgres', check));
    },
    async startPooler(more: string, through = port) {
      const poolerPort = await reservePort();
      const users = write('users', `"aepkit" "${PASSWORD}"\n`);
      const settings = `[databases]\npostgres = host=127.0.0.1 port=${through}\n[pgbouncer]
listen_addr = 127.0.0.1\nlisten_port = ${poolerPort}\nunix_socket_dir =\npool_mode = transaction
auth_type = scram-sha-256\nauth_file = ${users}\n${more}\n`;
      const child = spawn(PGBOUNCER ?? 'pgbouncer', [write(`${poolerPort}.ini`, settings)], {
        ...options,
        stdio: 'ignore',
      });
      const exit = once(child, 'exit');
      await retry(() => tool('pg_isready', `-q -p ${poolerPort}`));
      return {
        port: poolerPort,
        async [Symbol.asyncDispose]() {
          child.kill('SIGKILL');
          await exit;
        },
      };
    },
    copy: (folder: string) => tool('pg_basebackup', `-D ${folder} --checkpoint fast --no-sync`),
    connectStandby() {
      const receiving = tool('pg_receivewal', '-D . --no-sync --no-loop');
      receiving.catch(() => undefined);
      return () => void receiving.child.kill();
    },
    async crash(folder = server.folder) {
      await server.stop('SIGKILL');
      server = await retry(() => start(folder));
    },
    async remove() {
      await Promise.all([server.stop('SIGQUIT'), standby?.stop('SIGQUIT')]);
      rmSync(cwd, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}

/** Result of {@link failoverProxy}. */
export interface FailoverProxy extends AsyncDisposable {
  readonly url: string;
  /** Stops forwarding on the open connections without closing them. New ones work. */
  silence(): void;
  /** Sends new connections to another port, like a host name that has moved. Open ones stay. */
  moveTo(port: number): void;
}

/** Starts a proxy that imitates a failover, in which the old server's connections stay open. */
export async function failoverProxy(target: string): Promise<FailoverProxy> {
  const url = new URL(target);
  let port = Number(url.port);
  const sockets: Socket[] = [];
  const proxy = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    const server = connect(port, url.hostname).setNoDelay();
    for (const socket of [client, server]) sockets.push(socket.on('error', () => undefined));
    client.pipe(server).pipe(client);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  url.port = String((proxy.address() as AddressInfo).port);
  return {
    url: url.href,
    moveTo(next) {
      port = next;
    },
    silence() {
      for (const socket of sockets) socket.unpipe().resume();
    },
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await once(proxy.close(), 'close');
    },
  };
}
