// weida is a binary protocol for messages (spec/weida-wire-v0.md). Each stream starts with one
// frame. A payload or records of progress may follow.
import { createReadStream, existsSync } from 'node:fs';

import { formatCount } from '@aepkit/activity';
import { FrameReader, WeidaDecodeError } from '@aepkit/weida-codec';
import { Command, Option } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, positive } from '../command.js';
import { escapeText, print, say } from '../terminal.js';

/** `aep weida inspect`. */
export const inspectCommand = new Command('inspect')
  .description('Print the frames of a stream, the offset of each, and errors.')
  .argument('<input>', 'File, - for standard input, or hex digits')
  .addOption(
    new Option(
      '--stream <role>',
      'Role of the stream. Reports frames that are not allowed there',
    ).choices(['uni', 'initiating', 'reply', 'control', 'transfer', 'reverse']),
  )
  .option('--max-header-bytes <n>', 'Maximum size of a header in bytes', positive)
  .option('--json', 'Print each line as a JSON object')
  .addHelpText('after', '\nExample: aep weida inspect 570105a100622f74');
inspectCommand.action(inspect);

/** One line of output with `--json`. `at` is an offset in the input, in bytes. */
type Finding = { readonly type: string; readonly at: number } & Record<string, unknown>;

/** First byte of every stream. */
const MAGIC = 0x57;

/**
 * Prints the frames of a weida stream with their offsets, and the first error. The input is a file,
 * standard input (`-`) or hex digits. A file can also contain hex digits. A further stream may
 * follow a frame that has only a header, which is any frame but DATA and CURSOR. The exit code is 1
 * if there is an error.
 */
async function inspect(
  input: string,
  { json, stream, maxHeaderBytes }: FlagsOf<typeof inspectCommand>,
): Promise<void> {
  const show = (finding: Finding, text: string) =>
    print(
      json === true
        ? JSON.stringify(finding, wireValue)
        : escapeText(`${String(finding.at).padStart(8)}  ${text}`),
    );
  const counts = { frames: 0, bytes: 0 };
  const summary = (): string =>
    `${formatCount(counts.frames, 'frame')}, ${formatCount(counts.bytes, 'byte')}`;
  let reader = new FrameReader({ stream, maxHeaderBytes });
  /** Offset of the current stream in the input. */
  let base = 0;
  /**
   * Start of the bytes that are counted but not printed: a payload, or bytes after a finished
   * stream that do not start a new one.
   */
  let rest: { readonly type: 'payload' | 'ignored'; readonly at: number } | undefined;

  /**
   * Passes one byte to the reader. Given a larger piece with an error, the reader would throw
   * without returning the frames before the error.
   */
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
        const { kind, ...fields } = event.frame;
        const text = `${kind}, header of ${formatCount(event.length, 'byte')} at ${at}: ${JSON.stringify(fields, wireValue)}`;
        await show(
          { type: 'frame', at: base, headerAt: at, headerLength: event.length, frame: event.frame },
          text,
        );
      } else if (event.type === 'record') {
        await show(
          { type: 'record', at, ...event.record },
          `record: level ${event.record.level}, offset ${event.record.offset}`,
        );
      } else rest = { type: 'payload', at };
    }
  }

  try {
    for await (const chunk of readInput(input)) {
      const start = counts.bytes;
      counts.bytes += chunk.length;
      let index = 0;
      for (; index < chunk.length && rest === undefined; index += 1) {
        await readByte(chunk.readUInt8(index), start + index);
      }
      if (rest?.type === 'payload') reader.push(chunk.subarray(index));
    }
    if (rest !== undefined) {
      const length = counts.bytes - rest.at;
      await show(
        { ...rest, length },
        `${rest.type}: ${formatCount(length, 'byte')}${rest.type === 'ignored' ? ' after a frame that ends with its header' : ''}`,
      );
    }
    reader.end();
    say(summary());
  } catch (error) {
    if (!(error instanceof WeidaDecodeError)) throw error;
    const { offset, code, clause, scope, detail: message } = error;
    await show(
      { type: 'error', at: base + offset, code, clause, scope, message },
      `error: ${code}: ${message} [${clause}]. A receiver closes the ${scope}`,
    );
    say(`${summary()}, then an error`);
    process.exitCode = EXIT.failure;
  }
}

/** Returns integers beyond 2^53-1 as strings, and bytes as hex digits. */
function wireValue(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') return value.toString();
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value;
}

/** Yields the bytes of the file with this name, or of the hex digits. */
async function* readInput(input: string): AsyncGenerator<Buffer> {
  if (input !== '-' && !existsSync(input)) {
    const digits = input.replaceAll(/[\s:]/g, '');
    if (!/^(?:[0-9a-f]{2})+$/i.test(digits)) {
      throw new CliError(
        `${input} does not exist. Name a file, or give pairs of hex digits`,
        EXIT.usage,
      );
    }
    yield Buffer.from(digits, 'hex');
    return;
  }
  const source: AsyncIterable<Buffer> = input === '-' ? process.stdin : createReadStream(input);
  let isHex: boolean | undefined;
  /** First digit of a byte whose second digit is in the next chunk. */
  let odd = '';
  for await (const chunk of source) {
    // A stream starts with MAGIC, the letter W. So a first chunk of only hex digits and white space
    // cannot be raw bytes.
    isHex ??= /^[0-9a-f\s]*$/i.test(chunk.toString('latin1'));
    if (!isHex) {
      yield chunk;
      continue;
    }
    const digits = odd + chunk.toString('latin1').replaceAll(/\s/g, '');
    if (!/^[0-9a-f]*$/i.test(digits)) {
      throw new CliError('the input has other characters than hex digits. Remove them');
    }
    odd = digits.length % 2 === 0 ? '' : digits.slice(-1);
    yield Buffer.from(digits.slice(0, digits.length - odd.length), 'hex');
  }
  if (odd !== '') throw new CliError('the number of hex digits is odd. Each byte needs two');
}
