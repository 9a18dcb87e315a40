import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { formatCount } from '@aepkit/activity';
import type { ImportProgress, Transcripts } from '@aepkit/api';

import { connect } from '../api.js';
import { CliError, interruptSignal } from '../command.js';
import { findEndpoint } from '../endpoint.js';
import { escapeText, print, say, showProgress } from '../terminal.js';

/** The flags of `aep import` that select past sessions. */
interface PastFlags {
  readonly url?: string;
  /** Name of an agent. Default: `all`. */
  readonly from?: string;
  readonly since?: number;
  readonly project?: string;
  readonly dryRun?: boolean;
  readonly json?: boolean;
}

/** Time between two requests for the progress, in milliseconds. */
const POLL_MS = 100;

/** Content that an import stores, by the setting `capture`. */
const STORED = {
  none: 'times only',
  metadata: 'names, numbers and tokens, but no text',
  default: 'names, numbers, tokens and folders, but no prompts and no output',
  redacted: 'prompts, commands and output, with secrets removed',
  full: 'prompts, commands and output as they are, with secrets',
} as const;

/**
 * Imports the past sessions of agents from the files in which they keep them. Returns `stopped`
 * after Ctrl-C.
 */
export async function importPast({
  url,
  since,
  dryRun,
  json,
  ...flags
}: PastFlags): Promise<'done' | 'stopped'> {
  const endpoint = await findEndpoint({ url });
  const from = flags.from === undefined || flags.from === 'all' ? undefined : [flags.from];
  const project = flags.project === undefined ? undefined : resolve(flags.project);
  const api = connect(endpoint, { missing: 'cannot import past sessions' });
  const found = await api.call('GET /api/transcripts', { from, since, project });
  if (!Array.isArray(found.agents satisfies object)) {
    throw new CliError(`${endpoint.url} is not a collector. Check --url`);
  }

  if (dryRun === true && json === true) await print(JSON.stringify(found));
  else foundLines(found).forEach(say);
  if (dryRun === true) return 'done';

  const signal = interruptSignal();
  const started = await api.call('POST /api/import', { body: { from, since, project } });
  const progress = await followImport(api, started.import, signal);
  await print(json === true ? JSON.stringify(progress) : resultLines(progress));
  if (progress.state === 'failed') {
    throw new CliError(
      `the import failed: ${progress.error ?? 'unknown error'}. To continue, run the command again`,
    );
  }
  return progress.state === 'stopped' ? 'stopped' : 'done';
}

/** Shows the progress until the import ends. Stops the import if the signal aborts. */
async function followImport(
  api: ReturnType<typeof connect>,
  first: ImportProgress,
  signal: AbortSignal,
): Promise<ImportProgress> {
  let progress = first;
  while (progress.state === 'running') {
    showProgress(progressLine(progress));
    await sleep(POLL_MS);
    const latest = await api.call(signal.aborted ? 'DELETE /api/import' : 'GET /api/import');
    if (latest.import === null) {
      throw new CliError('the collector was restarted. To continue, run the command again');
    }
    progress = latest.import;
  }
  showProgress('');
  return progress;
}

function foundLines({ agents, capture }: Transcripts): string[] {
  const lines = agents.flatMap(({ agent, files, bytes, since, newFiles, recentFiles }) => {
    if (files === 0 || since === null) return [];
    const done = recentFiles > 0 ? 'no changes' : 'all imported';
    const day = new Date(since).toLocaleDateString('en-GB', { dateStyle: 'long' });
    const state = newFiles === 0 ? done : `${newFiles.toLocaleString('en')} new or changed`;
    return `${agent}: ${formatCount(files, 'file')} since ${day}, ${formatBytes(bytes)}; ${state}`;
  });
  if (lines.length === 0) {
    return [`found no past sessions of ${agents.map(({ agent }) => agent).join(', ')}`];
  }

  const recent = agents.reduce((sum, { recentFiles }) => sum + recentFiles, 0);
  if (recent > 0) {
    lines.push(
      `Agents may still write ${formatCount(recent, 'file')}, so the end of the last turn can be missing. To add it, import again in 5 minutes.`,
    );
  }
  if (agents.every(({ newFiles }) => newFiles === 0)) return lines;
  return [
    ...lines,
    `Stores ${STORED[capture]}. A later import cannot add text to these sessions. The setting "capture" decides this: aep config check`,
  ];
}

function progressLine({ bytes, bytesDone, sessions, turns }: ImportProgress): string {
  const percent = bytes === 0 ? 0 : Math.floor((100 * bytesDone) / bytes);
  return `${'█'.repeat(percent / 5).padEnd(20, '░')} ${percent} %  ${formatCount(sessions, 'session')}, ${formatCount(turns, 'turn')}`;
}

/** Returns the result for people. */
export function resultLines({
  state,
  sessions,
  turns,
  calls,
  inputTokens,
  outputTokens,
  events,
  unreadable,
  unknownLines,
  unknownVersions,
}: ImportProgress): string[] {
  const tokens = (inputTokens + outputTokens).toLocaleString('en');
  const imported = `Imported ${formatCount(sessions, 'session')} with ${formatCount(turns, 'turn')}, ${formatCount(calls, 'call')} and ${tokens} tokens.`;
  const unknown = `${formatCount(unknownLines, 'line')} ${unknownLines === 1 ? 'was' : 'were'} not understood`;
  const lines = [events === 0 ? 'Nothing new.' : imported];
  if (state === 'stopped') lines.push('Stopped before the end. Run it again to continue.');
  if (unreadable > 0) {
    lines.push(
      `${formatCount(unreadable, 'file')} could not be read. The log of the collector says why.`,
    );
  }
  if (unknownLines > 0) {
    lines.push(
      `${unknown}, written by ${escapeText(unknownVersions.join(', '))}. A newer version of aepkit may know them.`,
    );
  }
  return lines;
}

function formatBytes(bytes: number): string {
  return bytes < 1_000_000
    ? `${Math.ceil(bytes / 1000)} KB`
    : `${Math.round(bytes / 1_000_000).toLocaleString('en')} MB`;
}
