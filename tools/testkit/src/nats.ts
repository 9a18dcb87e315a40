import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { reservePort } from './ports.js';
import { findProgram } from './programs.js';

const PROGRAM = findProgram('nats-server');
const START_TIMEOUT_MS = 120_000;
const MAX_OUTPUT_CHARS = 100_000;

/** Whether `nats-server` is installed. */
export const hasNats: boolean = PROGRAM !== undefined;
/** Whether it's new enough for our log to accept a cluster. */
export const hasCurrentNats: boolean =
  PROGRAM !== undefined &&
  readVersion(PROGRAM).localeCompare('2.10.27', 'en', { numeric: true }) >= 0;

function readVersion(program: string): string {
  const { stdout } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  return /\d[\d.]+/.exec(stdout)?.[0] ?? '0';
}

export interface NatsOptions {
  /** @defaultValue 1 */
  readonly servers?: 1 | 3;
  /** More lines for each server's configuration file, such as `max_payload: 65536`. */
  readonly config?: string;
  /** Flushes each message before it's acknowledged. */
  readonly fsync?: boolean;
  /** Maps a server's cluster port to the one that the others dial, such as a slow proxy's. */
  readonly route?: (port: number) => number | Promise<number>;
}

/** One server. It keeps its ports and its data when it's started again. */
export interface NatsMember {
  readonly name: string;
  readonly url: string;
  readonly port: number;
  /** Where it keeps its data. */
  readonly folder: string;
  /** Undefined while it isn't running. */
  readonly pid: number | undefined;
  /** The end of its log. */
  readonly output: string;
  /** Ends it with SIGKILL. */
  kill(): Promise<void>;
  /** Starts it unless it's running, and waits until it listens. It may not have a quorum yet. */
  start(): Promise<void>;
  /** Suspends it with SIGSTOP, so that its connections stay open. */
  freeze(): void;
  thaw(): void;
  /** Reads a page of its monitoring port, such as `jsz`. Undefined unless the status is 200. */
  monitor(path: string): Promise<unknown>;
}

export interface NatsCluster extends AsyncDisposable {
  /** All servers, as in `nats://127.0.0.1:4222,127.0.0.1:4223`. */
  readonly url: string;
  readonly members: readonly NatsMember[];
  /** Waits until a running server leads the stream, which is `aepkit` by default. */
  leader(stream?: string): Promise<NatsMember>;
  /** Waits until every running server has caught up. */
  healthy(): Promise<void>;
  remove(): Promise<void>;
}

interface StreamsPage {
  readonly account_details?: readonly {
    readonly stream_detail?: readonly { name: string; cluster?: { leader?: string } }[];
  }[];
}

/** Starts NATS with JetStream on loopback, in a new folder, and waits until it's ready. */
export async function startNats(options: NatsOptions = {}): Promise<NatsCluster> {
  if (PROGRAM === undefined) throw new Error('nats-server is not installed');
  const { servers = 1, config = '', fsync = false, route = (port) => port } = options;
  const folder = mkdtempSync(join(tmpdir(), 'aepkit-nats-'));
  const peers = await Promise.all(
    Array.from({ length: servers }, async (_, index) => {
      const port = await reservePort();
      return { name: `n${index}`, port, address: `127.0.0.1:${await route(port)}` };
    }),
  );
  const members = await Promise.all(
    peers.map(({ name, port, address }) => {
      const routes = peers.flatMap((peer) =>
        peer.name === name ? [] : `"nats://${peer.address}"`,
      );
      const cluster = `cluster { name: test, listen: "127.0.0.1:${port}", advertise: "${address}", routes: [${routes.join()}] }`;
      const jetstream = `jetstream { store_dir: ${JSON.stringify(join(folder, name))}${fsync ? ', sync_interval: always' : ''} }`;
      const lines = [jetstream, servers > 1 ? cluster : '', config];
      return createMember(PROGRAM, folder, name, lines.join('\n'));
    }),
  );
  const running = () => members.filter(({ pid }) => pid !== undefined);

  const leads = async (member: NatsMember, stream: string): Promise<boolean> => {
    const page = (await member.monitor('jsz?streams=true')) as StreamsPage | undefined;
    const streams = page?.account_details?.flatMap((account) => account.stream_detail ?? []);
    const found = streams?.find(({ name }) => name === stream);
    return found !== undefined && (servers === 1 || found.cluster?.leader === member.name);
  };
  const healthy = async (): Promise<void> => {
    await Promise.all(
      running().map((member) =>
        poll(`${member.name} to be healthy`, () => member.monitor('healthz')),
      ),
    );
  };
  const remove = async (): Promise<void> => {
    await Promise.all(members.map((member) => member.kill()));
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  };

  try {
    await Promise.all(members.map((member) => member.start()));
    await healthy();
  } catch (error) {
    await remove();
    throw error;
  }
  return {
    url: `nats://${members.map(({ port }) => `127.0.0.1:${port}`).join()}`,
    members,
    leader: (stream = 'aepkit') =>
      poll(`a leader of ${stream}`, async () => {
        const answers = await Promise.all(members.map((member) => leads(member, stream)));
        return members[answers.indexOf(true)];
      }),
    healthy,
    remove,
    [Symbol.asyncDispose]: remove,
  };
}

async function createMember(
  program: string,
  folder: string,
  name: string,
  config: string,
): Promise<NatsMember> {
  const [port, httpPort] = [await reservePort(), await reservePort()];
  const file = join(folder, `${name}.conf`);
  writeFileSync(
    file,
    `server_name: ${name}\nlisten: "127.0.0.1:${port}"\nhttp: "127.0.0.1:${httpPort}"\n${config}\n`,
  );
  let child: ChildProcess | undefined;
  let exit: Promise<unknown> | undefined;
  let output = '';

  const monitor = (path: string): Promise<unknown> =>
    fetch(`http://127.0.0.1:${httpPort}/${path}`, { signal: AbortSignal.timeout(2000) })
      .then(async (response) => {
        const page: unknown = await response.json();
        return response.ok ? page : undefined;
      })
      .catch(() => undefined);
  const quit = (): void => void child?.kill('SIGKILL');

  return {
    name,
    url: `nats://127.0.0.1:${port}`,
    port,
    folder: join(folder, name),
    get pid() {
      return child?.pid;
    },
    get output() {
      return output;
    },
    async start() {
      if (child !== undefined) return;
      let isReady = false;
      child = spawn(program, ['-c', file], { stdio: ['ignore', 'ignore', 'pipe'] });
      output = '';
      child.stderr?.setEncoding('utf8').on('data', (text: string) => {
        output = (output + text).slice(-MAX_OUTPUT_CHARS);
        isReady ||= output.includes('Server is ready');
      });
      process.once('exit', quit);
      exit = once(child, 'close').then(() => {
        process.off('exit', quit);
        child = undefined;
      });
      await poll(`${name} to start`, () => {
        if (child === undefined) throw new Error(`nats-server did not start:\n${output}`);
        return isReady || undefined;
      });
    },
    async kill() {
      quit();
      await exit;
    },
    freeze: () => void child?.kill('SIGSTOP'),
    thaw: () => void child?.kill('SIGCONT'),
    monitor,
  };
}

/** Benchmarks start servers too, so vitest isn't available. */
async function poll<T>(
  what: string,
  find: () => T | undefined | Promise<T | undefined>,
): Promise<T> {
  const deadline = performance.now() + START_TIMEOUT_MS;
  while (performance.now() < deadline) {
    const found = await find();
    if (found !== undefined) return found;
    await setTimeout(50);
  }
  throw new Error(`Gave up waiting for ${what}`);
}
