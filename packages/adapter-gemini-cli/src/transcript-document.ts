import type { TranscriptReader, TranscriptStep } from '@aepkit/emitter/hooks';

/** A longer message is left out. */
const MAX_MESSAGE_CHARS = 8_388_608;
const SESSION = /^ {2}("sessionId": ".*"),$/;

/**
 * Reads a transcript of older versions: one JSON document, indented by two spaces. Its messages are the lines of later versions, so it passes them to
 * their reader one by one.
 */
export function documentReader(lines: TranscriptReader): TranscriptReader {
  let message: string | undefined;
  const read = (line: string): readonly TranscriptStep[] | undefined => {
    if (message === undefined) {
      if (line === '    {') message = '{';
      const session = SESSION.exec(line)?.[1];
      if (session !== undefined) return lines.read(`{${session}}`);
      return /^(?: {2}|[{}]$)/.test(line) ? [] : undefined;
    }
    if (line.startsWith('    }')) {
      const steps = lines.read(`${message}}`);
      message = undefined;
      return steps;
    }
    if (message.length < MAX_MESSAGE_CHARS) message += line;
    return [];
  };
  return { version: undefined, read, end: () => lines.end() };
}
