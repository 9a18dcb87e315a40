// Shows the whole input of a call in a terminal. Nothing is cut.
import { type Endpoint, escapeText, paint } from '@aepkit/commands';
import type { AepEvent } from '@aepkit/envelope';
import {
  type Block,
  type BlockType,
  describeObstacle,
  markText,
  PLAIN_SECRET_NOTE,
  type Preview,
} from '@aepkit/preview';
import { type Line, toLines } from '@aepkit/preview/lines';
import { shownIn } from '@aepkit/taxonomy';

import { connect, RequestError } from '../client/api.js';
import type { MonitorContext } from '../context.js';

/** Returns the preview of a question. Undefined if the endpoint has none for this caller. */
export async function loadPreview(
  context: MonitorContext,
  endpoint: Endpoint,
  { id, session = '', data }: AepEvent,
): Promise<Preview | undefined> {
  if (shownIn(data) === undefined && data?.kind !== 'form') return undefined;
  try {
    const { preview } = await connect(context, endpoint).call('GET /api/preview', {
      session,
      event: id,
    });
    return preview ?? undefined;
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

/** Returns the lines of a preview, with a note about what is hidden. */
export function previewLines({ blocks, secrets, obstacle }: Preview): string[] {
  const lines = blocks.flatMap((block) => blockLines(block, secrets));
  if (obstacle !== undefined) return [...lines, paint.red(`  ${describeObstacle(obstacle)}`)];
  if (secrets === '') return lines;
  // Without colours, a typed text can look like the mark. So say how many marks are ours.
  const count = blocks.flatMap((block) => findSecretMarks(block, secrets)).length;
  const note = `  Secrets removed: ${count}. ${PLAIN_SECRET_NOTE}`;
  return [...lines, paint.dim(note)];
}

function findSecretMarks(block: Block, secrets: string): unknown[] {
  const segments = toLines(block).flatMap(({ text }) => markText(text, secrets));
  return segments.filter(({ type }) => type === 'secret');
}

function blockLines(block: Block, secrets: string): string[] {
  const heading = HEADINGS[block.type];
  const lines = toLines(block);
  const width = String(lines.findLast(({ number }) => number !== undefined)?.number ?? '').length;
  const isFile = heading !== undefined && block.type !== 'argument';
  const body = lines.map((line) =>
    quote(isFile ? diffLine(line, width, secrets) : markLine(line.text, secrets)),
  );
  if (heading === undefined) return body;
  return [`  ${heading}${paint.bold(markLine(block.name, secrets))}`, ...body];
}

function diffLine({ type, text, number }: Line, width: number, secrets: string): string {
  const start = width === 0 ? '' : paint.dim(`${String(number ?? '').padStart(width)} `);
  const marked = markLine(text, secrets);
  if (type === 'added') return start + paint.cyan(`+ ${marked}`);
  return start + (type === 'removed' ? paint.red(`- ${marked}`) : `  ${marked}`);
}

/** Starts a line of an agent with a bar, so that it cannot imitate our own, such as the options. */
export function quote(line: string): string {
  return `  | ${line}`;
}

/** Returns one line of an agent, with removed secrets and misleading characters marked. */
export function markLine(text: string, secrets = ''): string {
  const parts = markText(text, secrets).map(({ type, text: part }) => {
    if (type === 'text') return part.split('\t').map(escapeText).join('\t');
    return paint.yellow(type === 'secret' ? `[${part}]` : part);
  });
  return parts.join('');
}

/** Returns the description of a field of a form, or of a choice in it. Undefined if it has none. */
export function findDescription(
  preview: Preview | undefined,
  ...ids: readonly string[]
): string | undefined {
  const block = preview?.blocks.find(({ name }) => name === ids.join('/'));
  return block && markLine(block.text.replace(/\s+/g, ' '), preview?.secrets);
}
