import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { connect as connectSocket, type Pending } from '@aepkit/client';
import { connect } from '@aepkit/client/http';
import { buildSession, type Launched, launchNode, reservePort, tempDir } from '@aepkit/testkit';
import { startNats } from '@aepkit/testkit/nats';
import { startPostgres } from '@aepkit/testkit/postgres';
import { reserveUdpPort } from '@aepkit/testkit/quic';
import { loadIdentity, unixAddress } from '@aepkit/weida';

/** A function of `program.mjs`, its transport, and an app or a function of `server.mjs`. */
export type Setup = [
  program: 'client' | 'emitter' | 'spooler' | 'pusher' | 'reader' | 'consumer' | 'worker' | 'agent',
  transport: 'HTTP' | 'WebSocket' | 'MQTT' | 'Unix' | 'QUIC' | 'pipes',
  server:
    | `${'' | 'PostgreSQL ' | 'JetStream '}collector`
    | 'relay'
    | 'createServer'
    | 'puller'
    | 'broker'
    | 'producer',
];
export type Stage = Awaited<ReturnType<typeof createStage>>;

const ROOT = join(import.meta.dirname, '../../../..');
/** As a bundle, it starts in a third of the time that the apps' own commands take. */
const AEP = join(ROOT, 'apps/cli/bin/aep.js');
const token = 'a-token-for-these-tests-only';

/** Returns the numbers of the messages that a process has handled. */
export function numbersOf(process: Launched): number[] {
  return Array.from(process.stderr().matchAll(/got (\d+)\n/g), ([, number]) => Number(number));
}

/** Prepares a folder and addresses for a program and its server, which outlast their restarts. */
export async function createStage([programName, transport, serverName]: Setup) {
  const dir = await tempDir();
  const port = await reservePort();
  const url = `http://127.0.0.1:${port}`;
  const { address = url, listen, flags = [] } = await prepare(transport, dir.path);
  const database = await startDatabase(serverName);
  const tabs: { close(): Promise<void> }[] = [];
  const processes: Launched[] = [];
  let server: Launched;
  let published = 0;

  function launch(script: string, args: string[]): Launched {
    const env = { HOME: dir.path, AEP_DATA: dir.file('data'), AEP_TOKEN: token, ...database?.env };
    const launched = launchNode(script, { args, env, cwd: dir.path });
    processes.push(launched);
    return launched;
  }

  function launchOwn(file: string, options: object): Launched {
    const settings = { transport, address, listen, port, token, ...options };
    return launch(join(import.meta.dirname, file), [JSON.stringify(settings)]);
  }

  return {
    async startServer() {
      const name = database === undefined ? serverName : 'collector';
      server =
        name === 'collector' || name === 'relay'
          ? launch(AEP, [name, '--port', String(port), '--subscriptions', ...flags])
          : launchOwn('server.mjs', { name });
      await server.output(/ready at/);
      return server;
    },

    startProgram(options = {}) {
      const program = launchOwn('program.mjs', { name: programName, ...options });
      if (transport === 'pipes') {
        server.child.stdout!.pipe(program.child.stdin!);
        program.child.stdout!.pipe(server.child.stdin!);
      }
      return program;
    },

    /** Follows the server as a page does, and records its Events and all that it has offered. */
    openTab() {
      const client = connectSocket(url, { token });
      tabs.push(client);
      const offers: Pending[] = [];
      const onPending = (pending: Pending) => void offers.push(pending);
      return {
        client,
        offers,
        events: Array.fromAsync(client.subscribe({ from: 'all', onPending })),
      };
    },

    /** Gives the server more messages for the program. */
    async publish(count: number, bytes = 0) {
      await using client = connect(url, { token });
      const data = { text: ' '.repeat(bytes) };
      await client.send(
        buildSession(count, { first: published, type: 'x.shop.order.placed', data }),
      );
      published += count;
    },

    get published() {
      return published;
    },

    /** Returns the numbers of the messages that the server has from the program. */
    async received() {
      // Pushes can overtake each other.
      if (serverName === 'puller') return numbersOf(server).toSorted((a, b) => a - b);
      await using client = connect(url, { token });
      const events = client.subscribe({
        filter: { type: 'x.shop.order.placed' },
        from: 'all',
        live: false,
      });
      return await Array.fromAsync(events, ({ subject }) => Number(subject));
    },

    async remove() {
      await Promise.all(tabs.map((tab) => tab.close()));
      // A process isn't closed until its output has been read.
      for (const { child } of processes) child.stdout!.unpipe().resume();
      await Promise.all(processes.map((each) => each.stop('SIGKILL')));
      await database?.remove();
      await dir.remove();
    },
  };
}

/** Starts a collector's database, if it has one, and returns the variables that lead there. */
async function startDatabase(server: Setup[2]) {
  if (server === 'PostgreSQL collector') {
    const { url, password, remove } = await startPostgres();
    return { remove, env: { AEP_STORE: url, PGPASSWORD: password } };
  }
  if (server !== 'JetStream collector') return undefined;
  const { url, remove } = await startNats();
  const plugin = join(ROOT, 'packages/log-nats/dist/plugin.js');
  return { remove, env: { AEP_STORE: url, AEP_PLUGINS: plugin } };
}

/** Returns the addresses and an app's flags, for a transport that doesn't use the HTTP port. */
async function prepare(transport: Setup[1], folder: string) {
  switch (transport) {
    case 'MQTT': {
      const port = await reservePort();
      const flags = ['--plugins', join(ROOT, 'packages/binding-mqtt'), '--mqtt-port', String(port)];
      return { address: `mqtt://127.0.0.1:${port}`, flags };
    }
    case 'Unix': {
      const address = unixAddress(join(folder, 'weida'));
      return { address, listen: address, flags: ['--weida', address] };
    }
    case 'QUIC': {
      // Both sides use the same key.
      const { fingerprint } = await loadIdentity(join(folder, 'key.pem'), { create: true });
      await writeFile(join(folder, 'tokens'), `test all key:${fingerprint}\n`, { mode: 0o600 });
      const host = `127.0.0.1:${await reserveUdpPort()}`;
      const listen = `weida://${host}`;
      const flags = ['--weida', listen, '--weida-key', 'key.pem', '--token-file', 'tokens'];
      return { address: `weida://${fingerprint}@${host}`, listen, flags };
    }
    default:
      return {};
  }
}
