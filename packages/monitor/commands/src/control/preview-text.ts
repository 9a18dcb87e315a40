// Renders a call's complete input for a terminal, without ever truncating it.
import { setTimeout as sleep } from 'node:timers/promises';

import { type Endpoint, escapeText, paint } from '@aepkit/commands';
import { type AepEvent, timeMs } from '@aepkit/envelope';
import {
  type Block,
  type BlockType,
  describeObstacle,
  keepWordOrder,
  listWarnings,
  markText,
  type Preview,
} from '@aepkit/model/preview';
import { type Line, toLines } from '@aepkit/model/preview/lines';
import { shownIn } from '@aepkit/taxonomy/internal';
import { capitalize } from '@aepkit/utils';

import { connect, RequestError } from '../client/api.js';
import type { MonitorContext } from '../context.js';

/** How long to wait for a preview, which a program sends just after its request. */
const PREVIEW_TIMEOUT_MS = 2000;
const POLL_INTERVAL_MS = 100;

/** Returns a request's preview, or undefined if the endpoint has none for this caller. */
export async function loadPreview(
  context: MonitorContext,
  endpoint: Endpoint,
  { id, session = '', time, data }: AepEvent,
): Promise<Preview | undefined> {
  if (shownIn(data) === undefined && data?.kind !== 'form') return undefined;
  try {
    const client = connect(context, endpoint);
    const deadline = Math.min(timeMs(time), Date.now()) + PREVIEW_TIMEOUT_MS;
    for (;;) {
      const { preview } = await client.call('GET /api/preview', { session, event: id });
      if (preview !== null) return preview;
      if (shownIn(data) !== 'preview' || Date.now() >= deadline) return undefined;
      await sleep(POLL_INTERVAL_MS);
    }
  } catch (error) {
    // A relay has no previews, and a token needs the `control` scope to read them.
    if (error instanceof RequestError) return undefined;
    throw error;
  }
}

/** What a block does to the file that it names. */
const FILE_VERBS: Partial<Record<BlockType, string>> = {
  edit: 'edit',
  patch: 'edit',
  write: 'write',
  create: 'create',
  replace: 'replace',
  delete: 'delete',
};

/** Returns `edit src/cart.ts` if a preview has exactly one block that changes a file. */
export function describeOnlyFile(preview: Preview | undefined): string | undefined {
  const [first, ...others] = preview?.blocks.flatMap((each) => describeFile(each) ?? []) ?? [];
  return others.length === 0 ? first : undefined;
}

function describeFile({ type, name }: Block): string | undefined {
  const verb = FILE_VERBS[type];
  return verb === undefined ? undefined : `${verb} ${markCode(name)}`;
}

/** Renders a preview, or the reason why it can't be shown. `label` precedes argument names. */
export function previewLines(preview: Preview, label = 'Argument'): string[] {
  const { blocks, obstacle } = preview;
  // A single file is already named in the card's heading.
  const isNamed = describeOnlyFile(preview) !== undefined;
  const lines = blocks.flatMap((block, index) => {
    const file = describeFile(block);
    if (file !== undefined) {
      const heading = isNamed && index === 0 ? [] : [paint.bold(capitalize(file))];
      return [...heading, ...diffLines(block)];
    }
    const texts = toLines(block).map(({ text }) => text);
    const body = (block.type === 'plan' ? texts.map(markLine) : markCodeLines(texts)).map(quote);
    return block.type === 'argument' ? [`${label} ${markCode(block.name)}`, ...body] : body;
  });
  return obstacle === undefined ? lines : [...lines, paint.red(describeObstacle(obstacle))];
}

/** Returns a request's warnings, and where its paths really lead. */
export function warningLines(payload: unknown, preview: Preview | undefined): string[] {
  const detours = (preview?.detours ?? []).flatMap(({ text, path }) =>
    text === ''
      ? `Runs in ${markCode(path)}`
      : [`The path ${markCode(text)}`, `leads to ${markCode(path)}`],
  );
  return [...listWarnings(payload).map((warning) => paint.red(warning)), ...detours];
}

function diffLines(block: Block): string[] {
  const lines = toLines(block);
  const width = String(lines.findLast(({ number }) => number !== undefined)?.number ?? '').length;
  return lines.map((line) => quote(diffLine(line, width)));
}

function diffLine({ type, text, number }: Line, width: number): string {
  const gutter = width === 0 ? '' : paint.dim(`${String(number ?? '').padStart(width)} `);
  const safeText = markLine(text);
  if (type === 'added') return gutter + paint.green(`+ ${safeText}`);
  return gutter + (type === 'removed' ? paint.red(`- ${safeText}`) : `  ${safeText}`);
}

/** Indents an agent's line, so that it can't pass for one of ours. */
export function quote(line: string): string {
  return `  ${line}`;
}

/** Escapes a line from an agent, and highlights misleading characters. */
export function markLine(text: string): string {
  const parts = markText(text).map(({ type, text: part }) => {
    if (type === 'text') return part.split('\t').map(escapeText).join('\t');
    return paint.yellow(part);
  });
  return parts.join('');
}

/** Like {@link markLine}, for a command, a path or anything else that a program reads in order. */
function markCode(text: string): string {
  return keepWordOrder(markLine(text));
}

/** Marks lines together, since one of them alone may not look like part of a command. */
export function markCodeLines(lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : keepWordOrder(lines.map(markLine).join('\n')).split('\n');
}

/** Returns the description of a form field or one of its choices, if there is one. */
export function findDescription(
  preview: Preview | undefined,
  ...ids: readonly string[]
): string | undefined {
  const block = preview?.blocks.find(({ name }) => name === ids.join('/'));
  return block && markLine(block.text.replace(/\s+/g, ' '));
}
