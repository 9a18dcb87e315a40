// Describes an import's progress, for both the CLI and the page.
import { formatCount } from '@aepkit/utils';

import { formatDuration } from '../activity/index.js';
import type { Client } from './client/client.js';
import type { ImportProgress, LeftOutReason } from './routes/transcripts.js';

/** The unit and the explanation for each reason. */
const LEFT_OUT: Readonly<Record<LeftOutReason, readonly [noun: string, why: string]>> = {
  link: ['link', "aepkit doesn't follow links"],
  unreadable: ['file', "not readable. See the monitor's log"],
  unsupported: ['file', "aepkit can't read this format, or the steps of this agent's subagents"],
  damaged: ['line', 'damaged'],
  cut: ['last line', 'the file ends in the middle of it'],
  'long-line': ['line', 'more than 8 MB, even with its long strings cut'],
  empty: ['file', 'no prompt and no answer'],
  copies: [
    'answer',
    'copied from another session, and counted only there. If its file is gone, so are these tokens',
  ],
};

/** Returns a size such as `27 KB`, `4.2 MB` or `1.9 GB`. */
export function formatBytes(bytes: number): string {
  if (bytes < 1e6) return `${Math.ceil(bytes / 1e3)} KB`;
  const [value, unit] = bytes < 1e9 ? [bytes / 1e6, 'MB'] : [bytes / 1e9, 'GB'];
  return `${value < 10 ? value.toFixed(1) : Math.round(value)} ${unit}`;
}

/** Returns an import's progress, from 0 to 1. */
export function doneFraction({ bytes, bytesDone }: ImportProgress): number {
  return bytes === 0 ? 0 : bytesDone / bytes;
}

/** Returns the state of a running import, such as `12 sessions, about 3m left`. */
export function describeProgress({ sessions, remainingMs }: ImportProgress): string {
  return formatCount(sessions, 'session') + describeTimeLeft(remainingMs);
}

function describeTimeLeft(ms: number | null): string {
  return ms === null ? '' : `, about ${formatDuration(Math.max(ms, 1000))} left`;
}

/**
 * Returns a warning to show beside totals while an import is running. Only the monitor's owner
 * may ask about imports, so other callers get none. Ask before loading the totals, or the import
 * could finish in between.
 */
export async function loadImportNote(client: Pick<Client, 'call'>): Promise<string | undefined> {
  const progress = (await client.call('GET /api/import').catch(() => undefined))?.import;
  if (progress?.state !== 'running') return undefined;
  return `Importing history${describeTimeLeft(progress.remainingMs)}. Results and totals are still incomplete.`;
}

/** Returns what an import has stored, in one or two sentences. */
export function describeResult(progress: ImportProgress): string {
  const { sessions, turns, calls, inputTokens, outputTokens, events, eventsWithText } = progress;
  const total = inputTokens + outputTokens;
  const tokens = total === 0 ? 'no token counts' : `${total.toLocaleString('en')} tokens`;
  const hasNewData = eventsWithText === 0 ? events > 0 : sessions + turns + calls > 0;
  const parts: string[] = [];
  if (hasNewData) {
    parts.push(
      `Imported ${formatCount(sessions, 'session')} with ${formatCount(turns, 'turn')}, ${formatCount(calls, 'tool call')} and ${tokens}.`,
    );
  }
  if (eventsWithText > 0) {
    parts.push(`Added text to ${formatCount(eventsWithText, 'step')} of earlier imports.`);
  }
  return parts.length === 0 ? 'Nothing new.' : parts.join(' ');
}

/** Returns one line for each reason that an import skipped something. Lines may contain paths. */
export function describeLeftOut(progress: ImportProgress): string[] {
  const { leftOut, damagedFiles, unknownLines, unknownVersions } = progress;
  const lines = leftOut.map(({ reason, count, example }) => {
    const [noun, why] = LEFT_OUT[reason];
    const hint = example === null ? '' : ` ${count === 1 ? 'See' : 'For example:'} ${example}`;
    return `Left out ${formatCount(count, noun)}: ${why}.${hint}`;
  });
  const examplePaths = leftOut.map(({ example }) => example);
  const otherPaths = damagedFiles.filter((path) => path !== null && !examplePaths.includes(path));
  lines.push(...otherPaths.map((path) => `Also damaged: ${path}`));
  if (unknownLines === 0) return lines;
  const unknown = `${formatCount(unknownLines, 'line')} ${unknownLines === 1 ? 'was' : 'were'} not understood`;
  return [
    ...lines,
    `${unknown}, written by ${unknownVersions.join(', ')}. A newer version of aepkit may know them.`,
  ];
}
