// Shows the whole input of a call in a terminal. Nothing is cut.
import { setTimeout as sleep } from 'node:timers/promises';

import { readGuardrailReason } from '@aepkit/activity';
import { type Endpoint, escapeText, paint } from '@aepkit/commands';
import { type AepEvent, timeMs } from '@aepkit/envelope';
import {
  type Block,
  type BlockType,
  describeObstacle,
  markText,
  type Preview,
} from '@aepkit/preview';
import { type Line, toLines } from '@aepkit/preview/lines';
import { shownIn } from '@aepkit/taxonomy';

import { connect, RequestError } from '../client/api.js';
import type { MonitorContext } from '../context.js';

/** A program sends its preview just after its question. This is how long that may take. */
const ARRIVAL_MS = 2000;
const POLL_INTERVAL_MS = 100;

/** Returns the preview of a question. Undefined if the endpoint has none for this caller. */
export async function loadPreview(
  context: MonitorContext,
  endpoint: Endpoint,
  { id, session = '', time, data }: AepEvent,
): Promise<Preview | undefined> {
  const mayHaveOne = data?.kind === 'form' || readGuardrailReason(data) !== undefined;
  if (shownIn(data) === undefined && !mayHaveOne) return undefined;
  try {
    const client = connect(context, endpoint);
    const giveUpAt = Math.min(timeMs(time), Date.now()) + ARRIVAL_MS;
    for (;;) {
      const { preview } = await client.call('GET /api/preview', { session, event: id });
      if (preview !== null) return preview;
      if (shownIn(data) !== 'preview' || Date.now() >= giveUpAt) return undefined;
      await sleep(POLL_INTERVAL_MS);
    }
  } catch (error) {
    // A relay has no previews, and a token without the scope `control` gets none.
    if (error instanceof RequestError) return undefined;
    throw error;
  }
}

const HEADINGS: Partial<Record<BlockType, string>> = {
  edit: 'edit ',
  patch: 'edit ',
  write: 'write ',
  create: 'create ',
  replace: 'replace ',
  delete: 'delete ',
  argument: 'argument ',
};

/** Returns the lines of a preview, or why it has none. */
export function previewLines({ blocks, obstacle }: Preview): string[] {
  const lines = blocks.flatMap(blockLines);
  return obstacle === undefined ? lines : [...lines, paint.red(`  ${describeObstacle(obstacle)}`)];
}

function blockLines(block: Block): string[] {
  const heading = HEADINGS[block.type];
  const lines = toLines(block);
  const width = String(lines.findLast(({ number }) => number !== undefined)?.number ?? '').length;
  const isFile = heading !== undefined && block.type !== 'argument';
  const body = lines.map((line) => quote(isFile ? diffLine(line, width) : markLine(line.text)));
  if (heading === undefined) return body;
  return [`  ${heading}${paint.bold(markLine(block.name))}`, ...body];
}

function diffLine({ type, text, number }: Line, width: number): string {
  const start = width === 0 ? '' : paint.dim(`${String(number ?? '').padStart(width)} `);
  const marked = markLine(text);
  if (type === 'added') return start + paint.cyan(`+ ${marked}`);
  return start + (type === 'removed' ? paint.red(`- ${marked}`) : `  ${marked}`);
}

/** Starts a line of an agent with a bar, so that it cannot imitate our own, such as the options. */
export function quote(line: string): string {
  return `  | ${line}`;
}

/** Returns one line of an agent, with misleading characters marked. */
export function markLine(text: string): string {
  const parts = markText(text).map(({ type, text: part }) => {
    if (type === 'text') return part.split('\t').map(escapeText).join('\t');
    return paint.yellow(part);
  });
  return parts.join('');
}

/** Returns the description of a field of a form, or of a choice in it. Undefined if it has none. */
export function findDescription(
  preview: Preview | undefined,
  ...ids: readonly string[]
): string | undefined {
  const block = preview?.blocks.find(({ name }) => name === ids.join('/'));
  return block && markLine(block.text.replace(/\s+/g, ' '));
}
