// The protocol: the first line is a token, or empty. Then each line is an Event, or `?` and a
// filter to subscribe. The server sends Events, and comments that start with `#`.
import { once } from 'node:events';
import { createServer } from 'node:net';

import { connectionInfo, RouteError } from '@aepkit/binding';

const FULL_BYTES = 65_536;
const TOKEN_TIMEOUT_MS = 10_000;
const NEWLINE = 0x0a;
const QUESTION_MARK = 0x3f;

/** The backend shares encoded bytes between all consumers that use the same function. */
const encode = ({ json }) => Buffer.from(`${json}\n`);

/** Serves a backend until you call `close`. */
export async function serveLines(backend, port) {
  const sockets = new Set();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    socket.on('error', () => socket.destroy());
    void serve(socket, backend);
  });
  server.maxConnections = backend.limits.maxConnections;

  // The lines are not encrypted, so they stay on this machine.
  await once(server.listen(port, '127.0.0.1'), 'listening');
  server.on('error', (error) => backend.reject('line', error));
  return {
    url: `tcp://127.0.0.1:${server.address().port}`,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** Serves one connection until it ends. Never rejects. */
async function serve(socket, backend) {
  const { maxEventBytes } = backend.limits;
  const closed = new AbortController();
  socket.on('close', () => closed.abort());
  const deadline = setTimeout(() => socket.destroy(), TOKEN_TIMEOUT_MS).unref();
  let request;
  let caller;
  let isSubscribed = false;

  async function handle(line) {
    const isQuery = line[0] === QUESTION_MARK;
    caller = await backend.admit(request, isQuery ? 'observe' : 'emit');
    if (!isQuery) {
      await caller.ingest(line, 'single');
    } else if (isSubscribed) {
      throw new RouteError(400, 'limit-exceeded', 'a connection has only one subscription');
    } else {
      const filter = { text: line.toString('utf8', 1) };
      await caller.subscribe({ filter }, createSink(socket), closed.signal);
      isSubscribed = true;
    }
  }

  function toErrorLine(error) {
    const { code, message } = backend.reject('line', error, caller);
    return `# ${code} ${JSON.stringify(message)}\n`;
  }

  try {
    for await (const line of readLines(socket, maxEventBytes)) {
      if (request === undefined) {
        request = toRequest(socket, line.toString('latin1'));
        caller = await backend.admit(request);
        clearTimeout(deadline);
        continue;
      }
      await handle(line).catch((error) => socket.write(toErrorLine(error)));
      // A peer that does not read its errors must not fill our memory.
      await drained(socket);
    }
  } catch (error) {
    if (!socket.destroyed) hangUp(socket, toErrorLine(error));
  }
}

function toRequest({ remoteAddress }, token) {
  // Any web page can send HTTP to this port. Its first line has spaces.
  if (token.includes(' ')) {
    throw new RouteError(400, 'rejected', 'the first line must be a token, or empty');
  }
  return connectionInfo({ token: token || undefined, remoteAddress, encrypted: false });
}

/** The backend writes through a sink. If the socket is full, it waits for `drained`. */
function createSink(socket) {
  return {
    subscribed({ withheld }) {
      socket.write(withheld ? '# subscribed\n# text-withheld\n' : '# subscribed\n');
    },
    write(batch) {
      socket.write(batch.encoded(encode));
      return socket.writableLength < FULL_BYTES;
    },
    drained: () => drained(socket),
    exhausted({ session, epoch, seq }) {
      socket.write(`# replay-exhausted ${JSON.stringify({ session, epoch, seq })}\n`);
    },
    close: (reason) => hangUp(socket, `# ${reason}\n`),
  };
}

/** Resolves when the socket can take more, or has closed. */
async function drained(socket) {
  if (!socket.writableNeedDrain) return;
  const { promise, resolve } = Promise.withResolvers();
  socket.on('drain', resolve).on('close', resolve);
  await promise;
  socket.off('drain', resolve).off('close', resolve);
}

function hangUp(socket, lastLine) {
  socket.setTimeout(TOKEN_TIMEOUT_MS, () => socket.destroy());
  socket.end(lastLine);
}

/** Yields each line. Of an oversized one, it keeps just enough to show that it's too long. */
async function* readLines(socket, maxBytes) {
  let rest = Buffer.alloc(0);
  // The socket stays open after the loop, so that an error can still be sent.
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf(NEWLINE); end >= 0; end = rest.indexOf(NEWLINE)) {
      yield rest.subarray(0, end);
      rest = rest.subarray(end + 1);
    }
    rest = rest.subarray(0, maxBytes + 1);
  }
}
