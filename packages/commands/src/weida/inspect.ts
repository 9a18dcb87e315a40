import { createReadStream, existsSync } from 'node:fs';

import { formatCount, isInstance } from '@aepkit/utils';
import { type InspectedPart, inspectStreams } from '@aepkit/weida-codec';
import { Command, Option } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, positive, UsageError } from '../command.js';
import type { Context } from '../context.js';
import { escapeText } from '../terminal.js';

export function inspectCommand(context: Context) {
  const command = new Command('inspect')
    .description('Print the frames in a stream, with their offsets and any errors.')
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
  command.action((input, flags) => inspect(context, input, flags));
  return command;
}

/** Prints each part of the input, and exits with 1 if it's invalid. */
async function inspect(
  context: Context,
  input: string,
  { json, stream, maxHeaderBytes }: FlagsOf<typeof inspectCommand>,
): Promise<void> {
  let bytes = 0;
  async function* countBytes(): AsyncGenerator<Buffer> {
    for await (const chunk of readInput(context, input)) {
      bytes += chunk.length;
      yield chunk;
    }
  }

  let frames = 0;
  let ending = '';
  for await (const part of inspectStreams(countBytes(), { stream, maxHeaderBytes })) {
    await context.print(
      json === true
        ? formatPartAsJson(part)
        : escapeText(`${String(part.at).padStart(8)}  ${formatPart(part)}`),
    );
    if (part.type === 'frame') frames += 1;
    if (part.type === 'error') {
      ending = ', then an error';
      context.exitCode = EXIT.failure;
    }
  }
  context.say(`${formatCount(frames, 'frame')}, ${formatCount(bytes, 'byte')}${ending}`);
}

function formatPart(part: InspectedPart): string {
  switch (part.type) {
    case 'frame': {
      const { kind, ...fields } = part.frame;
      const header = `header of ${formatCount(part.headerLength, 'byte')} at ${part.headerAt}`;
      return `${kind}, ${header}: ${JSON.stringify(fields, jsonReplacer)}`;
    }
    case 'record':
      return `record: level ${part.level}, offset ${part.offset}`;
    case 'payload':
      return `payload: ${formatCount(part.length, 'byte')}`;
    case 'ignored':
      return `ignored: ${formatCount(part.length, 'byte')} after a frame that ends with its header`;
    case 'error': {
      const { code, detail, clause, scope } = part.error;
      return `error: ${code}: ${detail} [${clause}]. A receiver closes the ${scope}`;
    }
  }
}

function formatPartAsJson(part: InspectedPart): string {
  if (part.type !== 'error') return JSON.stringify(part, jsonReplacer);
  const { code, clause, scope, detail } = part.error;
  return JSON.stringify({ type: 'error', at: part.at, code, clause, scope, message: detail });
}

/** A JSON replacer that writes bigints as strings and bytes as hex. */
function jsonReplacer(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') return value.toString();
  return isInstance(value, Uint8Array) ? Buffer.from(value).toString('hex') : value;
}

/** Reads literal hex digits, or a file or stdin (`-`) containing either raw bytes or hex. */
async function* readInput(context: Context, input: string): AsyncGenerator<Buffer> {
  if (input !== '-' && !existsSync(input)) {
    const digits = input.replaceAll(/[\s:]/g, '');
    if (!/^(?:[0-9a-f]{2})+$/i.test(digits)) {
      throw new UsageError(`${input} does not exist. Pass a file, or pairs of hex digits`);
    }
    yield Buffer.from(digits, 'hex');
    return;
  }

  const source: AsyncIterable<Buffer> = input === '-' ? context.stdin : createReadStream(input);
  let isHex: boolean | undefined;
  /** First digit of a byte whose second digit is in the next chunk. */
  let pendingDigit = '';
  for await (const chunk of source) {
    // A raw stream starts with "W" (0x57), so it can't be mistaken for hex.
    isHex ??= /^[0-9a-f\s]*$/i.test(chunk.toString('latin1'));
    if (!isHex) {
      yield chunk;
      continue;
    }
    const digits = pendingDigit + chunk.toString('latin1').replaceAll(/\s/g, '');
    if (!/^[0-9a-f]*$/i.test(digits)) {
      throw new CliError('the input has characters other than hex digits. Remove them');
    }
    pendingDigit = digits.length % 2 === 0 ? '' : digits.slice(-1);
    yield Buffer.from(digits.slice(0, digits.length - pendingDigit.length), 'hex');
  }
  if (pendingDigit !== '') {
    throw new CliError('the number of hex digits is odd. Each byte needs two');
  }
}
