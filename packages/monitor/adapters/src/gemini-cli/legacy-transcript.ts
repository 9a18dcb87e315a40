import type { TranscriptReader, TranscriptStep } from '../kit/index.js';

/** A longer message is truncated, fails to parse, and is counted as an unrecognized line. */
const MAX_MESSAGE_CHARS = 8_388_608;
const SESSION = /^ {2}("sessionId": ".*"),$/;
const SUMMARY = /^ {2}("summary": ".*"),?$/;

/**
 * Reads the older format, a single JSON document indented by two spaces. Its messages look like
 * lines in the current format, so they're fed to `lineReader` one at a time.
 */
export function documentReader(lineReader: TranscriptReader): TranscriptReader {
  let message: string | undefined;
  const read = (line: string): readonly TranscriptStep[] | undefined => {
    if (message === undefined) {
      if (line === '    {') message = '{';
      const session = SESSION.exec(line)?.[1];
      if (session !== undefined) return lineReader.read(`{${session}}`);
      const summary = SUMMARY.exec(line)?.[1];
      if (summary !== undefined) return lineReader.read(`{"$set":{${summary}}}`);
      if (line.startsWith('{"')) return lineReader.read(line);
      return /^(?: {2}|[{}]$)/.test(line) ? [] : undefined;
    }
    if (line.startsWith('    }')) {
      const steps = lineReader.read(`${message}}`);
      message = undefined;
      return steps;
    }
    if (message.length < MAX_MESSAGE_CHARS) message += line;
    return [];
  };
  return { version: undefined, read, end: () => lineReader.end() };
}
