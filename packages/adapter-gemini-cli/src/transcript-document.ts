import type { TranscriptReader, TranscriptStep } from '@aepkit/emitter/hooks';

/** A longer message is left out. */
const MAX_MESSAGE_CHARS = 8_388_608;
const SESSION = /^ {2}("sessionId": ".*"),$/;

/**
 * Reads a transcript of older versions: one JSON document, indented by two spaces. Its messages are the lines of later versions, so it passes them to
 * their reader one by one.
 */
export class DocumentReader implements TranscriptReader {
  readonly version = undefined;
  readonly #lines: TranscriptReader;
  #message: string | undefined;

  constructor(lines: TranscriptReader) {
    this.#lines = lines;
  }

  read(line: string): readonly TranscriptStep[] | undefined {
    const message = this.#message;
    if (message === undefined) {
      if (line === '    {') this.#message = '{';
      const session = SESSION.exec(line)?.[1];
      if (session !== undefined) return this.#lines.read(`{${session}}`);
      return /^(?: {2}|[{}]$)/.test(line) ? [] : undefined;
    }
    if (line.startsWith('    }')) {
      this.#message = undefined;
      return this.#lines.read(`${message}}`);
    }
    if (message.length < MAX_MESSAGE_CHARS) this.#message = message + line;
    return [];
  }

  end(): readonly TranscriptStep[] {
    return this.#lines.end();
  }
}
