const MAX_HEAD_BYTES = 65_536;
const END_OF_HEAD = '\r\n\r\n';

/** An HTTP response's status and headers. Header names are lowercase. */
export interface ResponseHead {
  readonly status: number;
  readonly headers: ReadonlyMap<string, string>;
}

/** Reads consecutive HTTP responses from a connection. */
export class ResponseReader {
  readonly #chunks: AsyncIterator<Buffer>;
  #buffer: Buffer = Buffer.alloc(0);
  #contentLength = Infinity;

  constructor(connection: AsyncIterable<Buffer>) {
    this.#chunks = connection[Symbol.asyncIterator]();
  }

  /** Reads the next head. Rejects if the peer doesn't speak HTTP. */
  async head(): Promise<ResponseHead> {
    while (!this.#buffer.includes(END_OF_HEAD)) {
      if (this.#buffer.length > MAX_HEAD_BYTES || !(await this.#readMore())) throw notHttpError();
    }
    const end = this.#buffer.indexOf(END_OF_HEAD);
    const head = parseHead(this.#buffer.toString('latin1', 0, end));
    this.#buffer = this.#buffer.subarray(end + END_OF_HEAD.length);
    this.#contentLength = Number(head.headers.get('content-length') ?? Infinity);
    return head;
  }

  /** Reads the body, truncating it to `maxBytes`. */
  async body(maxBytes: number): Promise<string> {
    const length = Math.min(this.#contentLength, maxBytes);
    while (this.#buffer.length < length) {
      if (!(await this.#readMore())) break;
    }
    return this.#buffer.toString('utf8', 0, length);
  }

  /** Returns false once the connection has closed. */
  async #readMore(): Promise<boolean> {
    const next = await this.#chunks.next();
    if (next.done === true) return false;
    this.#buffer = Buffer.concat([this.#buffer, next.value]);
    return true;
  }
}

function parseHead(text: string): ResponseHead {
  const [statusLine = '', ...lines] = text.split('\r\n');
  const status = /^HTTP\/1\.[01] ([1-5]\d\d)(?: |$)/.exec(statusLine)?.[1];
  if (status === undefined) throw notHttpError();

  const headers = new Map<string, string>();
  for (const line of lines) {
    const colon = line.indexOf(':');
    headers.set(line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim());
  }
  return { status: Number(status), headers };
}

function notHttpError(): Error {
  return new Error('the response is not HTTP');
}
