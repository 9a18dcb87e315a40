// Starts the relay and its peers, and knows how to send to each and read from it. A server has:
//
//   port, pid, stop()
//   toPost(session, lines)   the request that publishes Events, unless it speaks AEP
//   create(session)          if a session has to be created first
//   sse(session), ws(session)   opens a live consumer
//   prepareReplay(session)   returns a function that replays all that's sent from now on
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { reservePort } from '@aepkit/testkit';
import { WebSocket } from 'ws';

import { ID_PREFIX } from './events.mjs';
import { createHome, onExit, startProgram } from './program.mjs';

const HOST = '127.0.0.1';
const NGINX = '/usr/sbin/nginx';
const NCHAN = '/usr/lib/nginx/modules/ngx_nchan_module.so';
const MARK = Buffer.from(ID_PREFIX);
/** As many as the relay keeps by default. */
const KEPT_PER_SESSION = 10_000;

const isInstalled = (name) => existsSync(join(import.meta.dirname, '../peers/node_modules', name));

export const hasNchan = existsSync(NGINX) && existsSync(NCHAN);

/** Counts the Events that arrive. `until(count)` resolves when that many have. */
function countEvents(source, eventName, close) {
  let count = 0;
  let tail = Buffer.alloc(0);
  let waiting;
  const check = () => count >= waiting?.count && waiting.resolve();
  source.on('error', () => undefined);
  source.on('close', () => waiting?.reject(new Error(`a consumer got only ${count} Events`)));
  source.on(eventName, (chunk) => {
    // An id can span two chunks.
    if (Buffer.concat([tail, chunk.subarray(0, MARK.length - 1)]).includes(MARK)) count += 1;
    for (let at = chunk.indexOf(MARK); at !== -1; at = chunk.indexOf(MARK, at + 1)) count += 1;
    tail = chunk.subarray(1 - MARK.length);
    check();
  });
  return {
    close,
    count: () => count,
    until(wanted) {
      waiting = { count: wanted, ...Promise.withResolvers() };
      check();
      return waiting.promise;
    },
  };
}

export async function openStream(port, path) {
  const headers = { accept: 'text/event-stream', connection: 'keep-alive' };
  const request = get({ host: HOST, port, path, agent: false, headers });
  const [response] = await once(request, 'response');
  if (response.statusCode !== 200) throw new Error(`${path}: ${response.statusCode}`);
  return countEvents(response, 'data', () => request.destroy());
}

/** Sends `messages`, and waits for a reply that contains `expected`. */
async function openSocket(port, path, { messages = [], expected } = {}) {
  const socket = new WebSocket(`ws://${HOST}:${port}${path}`, { perMessageDeflate: false });
  const consumer = countEvents(socket, 'message', () => socket.terminate());
  const reply = Promise.withResolvers();
  socket.on('message', function onMessage(bytes) {
    if (expected !== undefined && !bytes.includes(expected)) return;
    socket.off('message', onMessage);
    reply.resolve(String(bytes));
  });
  await once(socket, 'open');
  for (const message of messages) socket.send(message);
  return { ...consumer, socket, reply: expected && (await reply.promise) };
}

/** It's `aep relay`, because an embedded relay can't use Hono's lighter `Response`. */
async function startRelay() {
  const relay = await startProgram('relay', { AEP_LOCAL_READ: 'full' });
  const stream = (session, query) => {
    const filter = JSON.stringify({ session });
    return openStream(relay.port, `/stream?${new URLSearchParams({ filter, ...query })}`);
  };
  return {
    ...relay,
    sse: stream,
    async ws(session) {
      const hello = {
        type: 'hello',
        versions: ['0.1'],
        role: 'consumer',
        identity: { agent: 'a' },
      };
      const subscribe = { type: 'subscribe', id: 's', filter: { session } };
      const messages = [hello, subscribe].map((message) => JSON.stringify(message));
      return openSocket(relay.port, '/socket', { messages, expected: '"subscribed"' });
    },
    prepareReplay: (session) => () => stream(session, { from: 'all' }),
  };
}

async function startNodePeer(name) {
  const child = fork(new URL('peer-server.mjs', import.meta.url), [name], { execArgv: [] });
  const [port] = await once(child, 'message');
  return {
    port,
    pid: child.pid,
    toPost: (session, lines) => ({
      path: `/${session}`,
      type: 'text/plain',
      body: lines.join('\n'),
    }),
    async stop() {
      child.disconnect();
      await once(child, 'exit');
    },
  };
}

async function startSocketIo() {
  const server = await startNodePeer('socket.io');
  const open = (room, state = '') =>
    openSocket(server.port, `/socket.io/?EIO=4&transport=websocket&room=${room}`, {
      messages: [`40${state}`],
      expected: '"pid"',
    });
  return {
    ...server,
    ws: open,
    /** It replays what a client has missed, so one has to receive a packet and then leave. */
    async prepareReplay(room) {
      const { socket, reply } = await open(room);
      const received = once(socket, 'message');
      await fetch(`http://${HOST}:${server.port}/${room}`, { method: 'POST', body: '{}' });
      const [packet] = await received;
      socket.close();
      await once(socket, 'close');
      const { pid } = JSON.parse(reply.slice(2));
      const offset = JSON.parse(packet.subarray(2)).at(-1);
      return () => open(room, JSON.stringify({ pid, offset }));
    },
  };
}

async function startBetterSse() {
  const server = await startNodePeer('better-sse');
  return { ...server, sse: (session) => openStream(server.port, `/${session}`) };
}

async function startDurableStreams() {
  const server = await startNodePeer('Durable Streams');
  const type = 'application/json';
  return {
    ...server,
    create: (session) =>
      fetch(`http://${HOST}:${server.port}/${session}`, {
        method: 'PUT',
        headers: { 'content-type': type },
      }),
    toPost: (session, lines) => ({ path: `/${session}`, type, body: `[${lines.join(',')}]` }),
    prepareReplay: (session) => () => openStream(server.port, `/${session}?offset=-1`),
  };
}

async function startNchan() {
  const [port, folder] = [await reservePort(), createHome()];
  // As root, nginx runs its worker as another user.
  chmodSync(folder, 0o755);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  writeFileSync(
    join(folder, 'nginx.conf'),
    `load_module ${NCHAN}; daemon off; pid nginx.pid; events {}
    http {
      ${temporary.map((name) => `${name}_temp_path ${name};`).join(' ')}
      access_log off; keepalive_requests 100000000;
      client_body_buffer_size 64k; nchan_shared_memory_size 1024M;
      server {
        listen ${HOST}:${port};
        location /pub {
          nchan_publisher; nchan_channel_id $arg_id; nchan_message_buffer_length ${KEPT_PER_SESSION};
        }
        location /sub { nchan_subscriber; nchan_channel_id $arg_id; }
      }
    }`,
  );
  const child = spawn(NGINX, ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  onExit(() => child.kill());
  while (!(await fetch(`http://${HOST}:${port}/pub?id=ready`).catch(() => false))) {
    if (child.exitCode !== null) throw new Error('nginx has ended');
    await sleep(50);
  }
  const stream = (session) => openStream(port, `/sub?id=${session}`);
  return {
    port,
    pid: child.pid,
    toPost: (session, [body]) => ({ path: `/pub?id=${session}`, type: 'application/json', body }),
    sse: stream,
    ws: (session) => openSocket(port, `/sub?id=${session}`),
    prepareReplay: (session) => () => stream(session),
    async stop() {
      child.kill();
      await once(child, 'exit');
    },
  };
}

const PEERS = {
  'socket.io': isInstalled('socket.io') && startSocketIo,
  'better-sse': isInstalled('better-sse') && startBetterSse,
  'Durable Streams': isInstalled('@durable-streams/server') && startDurableStreams,
  Nchan: hasNchan && startNchan,
};

/** Starts the relay, and then those of the named peers that are installed. */
export async function startServers(peers) {
  const servers = [{ name: 'aepkit', ...(await startRelay()) }];
  for (const name of peers) if (PEERS[name]) servers.push({ name, ...(await PEERS[name]()) });
  return servers;
}
