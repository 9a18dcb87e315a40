// The protocol: the first line is a token, or empty. Then each line is an Event, or `?` and a
// filter to subscribe. The server sends Events, and comments that start with `#`.
import { connectionInfo } from '@aepkit/access';
import { parseEvent } from '@aepkit/envelope';
import { toRejection } from '@aepkit/hub/batch';
import { RouteError } from '@aepkit/plugin';

const FULL_BYTES = 65_536;
const TOKEN_TIMEOUT_MS = 10_000;
const NEWLINE = 0x0a;
const QUESTION_MARK = 0x3f;

/** The hub shares encoded bytes between all consumers that use the same function. */
const encode = ({ json }) => Buffer.from(`${json}\n`);

/** Serves one connection until it ends. Never rejects. */
export async function serve(socket, host, maxBytes) {
  const { hub, access } = host;
  let principal;
  let connection;
  socket.on('close', () => connection?.close());
  const deadline = setTimeout(() => socket.destroy(), TOKEN_TIMEOUT_MS).unref();

  async function handle(line) {
    if (line.length > maxBytes) {
      throw new RouteError(413, 'too-large', `a line has at most ${maxBytes} bytes`);
    }
    if (line[0] === QUESTION_MARK) {
      connection ??= hub.connect({ sink: createSink(socket), principal });
      connection.subscribe({ id: 'lines', filter: { text: line.toString('utf8', 1) } });
      socket.write('# subscribed\n');
    } else {
      await hub.ingest([parseEvent(line, { maxBytes })], { principal, via: 'post' });
    }
  }

  /** Logs a rejection, and returns the line that tells the client. */
  function reject(error) {
    const rejection = toRejection(error);
    host.reportRejection('line', rejection.describe(error), principal);
    return `# ${rejection.code} ${JSON.stringify(rejection.message)}\n`;
  }

  try {
    for await (const line of readLines(socket, maxBytes)) {
      if (principal === undefined) {
        principal = authenticate(access, socket, line.toString('latin1'));
        clearTimeout(deadline);
        continue;
      }
      await handle(line).catch((error) => socket.write(reject(error)));
      // A peer that does not read its errors must not fill our memory.
      await drained(socket);
    }
  } catch (error) {
    hangUp(socket, reject(error));
  }
}

function authenticate(access, socket, token) {
  // Any web page can send HTTP to this port. Its first line has spaces.
  if (token.includes(' ')) {
    throw new RouteError(400, 'rejected', 'the first line must be a token, or empty');
  }
  const { remoteAddress } = socket;
  return access.authenticate(
    connectionInfo({ token: token || undefined, remoteAddress, encrypted: false }),
  );
}

/** The hub writes through a sink. If the socket is full, it waits for `drained`. */
function createSink(socket) {
  return {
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
