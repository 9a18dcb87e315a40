import { createReadStream, existsSync } from 'node:fs';

import { formatCount } from '@aepkit/activity';
import { type Frame, FrameReader, WeidaDecodeError } from '@aepkit/weida-codec';
import { Command, Option } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, withExitCode } from '../command.js';
import { positive } from '../flags.js';
import { escapeText, print, say } from '../terminal.js';

/** `aep weida inspect`. */
export const inspectCommand = new Command('inspect')
  .description('Print the frames of a stream, the offset of each, and errors.')
  .argument('<input>', 'File, - for standard input, or hex digits')
  .addOption(new Option('--stream <role>', 'Role of the stream. Reports frames that are not allowed there').choices(['uni', 'initiating', 'reply', 'control', 'transfer', 'reverse']))
  .option('--max-header-bytes <n>', 'Maximum size of a header in bytes', positive)
  .option('--json', 'Print each line as a JSON object')
  .addHelpText('after', '\nExample: aep weida inspect 570105a100622f74');
inspectCommand.action(withExitCode(inspect));

/** One line of output. `at` is an offset in the input, in bytes. */
type Finding =
  | { readonly type: 'frame'; readonly at: number; readonly headerAt: number; readonly headerLength: number; readonly frame: Frame }
  | { readonly type: 'payload' | 'ignored'; readonly at: number; readonly length: number }
  | { readonly type: 'record'; readonly at: number; readonly level: number | bigint; readonly offset: number | bigint }
  | { readonly type: 'error'; readonly at: number; readonly code: string; readonly clause: string; readonly scope: string; readonly message: string };

/** First byte of every stream. */
const MAGIC = 0x57;

/**
 * Prints the frames of a weida stream with their offsets, and the first error. The input is a file, standard input (`-`) or hex digits. A file can
 * also contain hex digits, and several streams if each ends with its header. Returns exit code 1 if there is an error.
 */
async function inspect(input: string, { json, stream, maxHeaderBytes }: FlagsOf<typeof inspectCommand>): Promise<number> {
  const show = (finding: Finding) => print(json === true ? JSON.stringify(finding, wireValue) : escapeText(`${String(finding.at).padStart(8)}  ${words(finding)}`));
  const counts = { frames: 0, octets: 0 };
  const summary = (): string => `${formatCount(counts.frames, 'frame')}, ${formatCount(counts.octets, 'octet')}`;
  let reader = new FrameReader({ stream, maxHeaderBytes });
  /** Offset of the current stream in the input. */
  let base = 0;
  /** The last part of the input, which is only counted. */
  let rest: { readonly type: 'payload' | 'ignored'; readonly at: number } | undefined;

  /** Byte by byte: if a larger piece has an error, the reader returns none of it, not even the frames before the error. */
  async function readByte(byte: number, offset: number): Promise<void> {
    if (reader.finished && byte !== MAGIC) {
      rest = { type: 'ignored', at: offset };
      return;
    }
    if (reader.finished) {
      base = offset;
      reader = new FrameReader({ stream, maxHeaderBytes });
    }
    for (const event of reader.push(Uint8Array.of(byte))) {
      const at = base + event.at;
      if (event.type === 'frame') {
        counts.frames += 1;
        await show({ type: 'frame', at: base, headerAt: at, headerLength: event.length, frame: event.frame });
      } else if (event.type === 'record') await show({ type: 'record', at, ...event.record });
      else rest = { type: 'payload', at };
    }
  }

  try {
    for await (const chunk of open(input)) {
      const start = counts.octets;
      counts.octets += chunk.length;
      let index = 0;
      for (; index < chunk.length && rest === undefined; index += 1) await readByte(chunk.readUInt8(index), start + index);
      if (rest?.type === 'payload') reader.push(chunk.subarray(index));
    }
    if (rest !== undefined) await show({ ...rest, length: counts.octets - rest.at });
    reader.end();
    say(summary());
    return EXIT.ok;
  } catch (error) {
    if (!(error instanceof WeidaDecodeError)) throw error;
    await show({ type: 'error', at: base + error.offset, code: error.code, clause: error.clause, scope: error.scope, message: error.detail });
    say(`${summary()}, then an error`);
    return EXIT.failure;
  }
}

function words(finding: Finding): string {
  switch (finding.type) {
    case 'frame': {
      const { kind, ...fields } = finding.frame;
      return `${kind}, header of ${finding.headerLength} octets at ${finding.headerAt}: ${JSON.stringify(fields, wireValue)}`;
    }
    case 'record':
      return `record: level ${finding.level}, offset ${finding.offset}`;
    case 'payload':
      return `payload: ${finding.length} octets`;
    case 'ignored':
      return `ignored: ${finding.length} octets after a frame that ends with its header`;
    case 'error':
      return `error: ${finding.code}: ${finding.message} [${finding.clause}], costs the ${finding.scope}`;
  }
}

/** Returns integers beyond 2^53-1 as strings, and bytes as hex digits. */
function wireValue(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') return value.toString();
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value;
}

/** Yields the bytes of the file with this name, or of the hex digits. */
async function* open(input: string): AsyncGenerator<Buffer> {
  if (input !== '-' && !existsSync(input)) {
    const digits = input.replaceAll(/[\s:]/g, '');
    if (!/^(?:[0-9a-f]{2})+$/i.test(digits)) throw new CliError(`${input} does not exist. Name a file, or give pairs of hex digits`, EXIT.usage);
    yield Buffer.from(digits, 'hex');
    return;
  }
  const source: AsyncIterable<Buffer> = input === '-' ? process.stdin : createReadStream(input);
  let text: boolean | undefined;
  let odd = '';
  for await (const chunk of source) {
    // No stream starts with a hex digit, so a file that starts with one contains hex digits.
    text ??= /^[0-9a-f\s]*$/i.test(chunk.toString('latin1'));
    if (!text) {
      yield chunk;
      continue;
    }
    const digits = odd + chunk.toString('latin1').replaceAll(/\s/g, '');
    if (!/^[0-9a-f]*$/i.test(digits)) throw new CliError('the input has other characters than hex digits. Remove them');
    odd = digits.length % 2 === 0 ? '' : digits.slice(-1);
    yield Buffer.from(digits.slice(0, digits.length - odd.length), 'hex');
  }
  if (odd !== '') throw new CliError('the number of hex digits is odd. Each byte needs two');
}
