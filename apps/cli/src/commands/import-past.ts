import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { formatCount } from '@aepkit/activity';
import type { FoundTranscripts, ImportProgress } from '@aepkit/collector';

import { CliError, EXIT, interruptSignal } from '../command.js';
import { findEndpoint } from '../endpoint.js';
import { fetchJson, withQuery } from '../request.js';
import { escapeText, print, say, showProgress } from '../terminal.js';

/** Options of `aep import --from`. */
export interface ImportPastOptions {
  readonly url?: string;
  /** Name of an agent, or `all`. */
  readonly from: string;
  /** Milliseconds since 1970. */
  readonly since?: number | undefined;
  readonly project?: string;
  readonly dryRun?: boolean;
  readonly json?: boolean;
}

/** The answer of `GET /api/transcripts`. */
export interface Found {
  readonly agents: readonly FoundTranscripts[];
  readonly capture: keyof typeof STORED;
}

const POLL_MS = 100;

/** Content that an import stores, by the setting `capture`. */
const STORED = {
  none: 'times only',
  metadata: 'names, numbers and tokens, but no text',
  default: 'names, numbers, tokens and folders, but no prompts and no output',
  redacted: 'prompts, commands and output, with secrets removed',
  full: 'prompts, commands and output as they are, with secrets',
} as const;

/** Imports the past sessions of agents from the files in which they keep them. */
export async function importPast({ url, since, dryRun, json, ...options }: ImportPastOptions): Promise<number> {
  const endpoint = await findEndpoint({ url });
  const from = options.from === 'all' ? undefined : options.from;
  const project = options.project === undefined ? undefined : resolve(options.project);
  const found = await fetchJson<Found>(endpoint, withQuery('api/transcripts', { from, since, project }), { missing: 'cannot import past sessions' });
  if (!Array.isArray(found.agents)) throw new CliError(`${endpoint.url} is not a collector. Check --url`);
  if (dryRun === true && json === true) await print(JSON.stringify(found));
  else foundLines(found).forEach(say);
  if (dryRun === true) return EXIT.ok;

  const signal = interruptSignal();
  const ask = async (method: string, body?: object) => (await fetchJson<{ import: ImportProgress }>(endpoint, 'api/import', { method, json: body })).import;
  let progress = await ask('POST', { from: from && [from], since, project });
  while (progress.state === 'running') {
    showProgress(progressLine(progress));
    await sleep(POLL_MS);
    progress = await ask(signal.aborted ? 'DELETE' : 'GET');
  }
  showProgress('');
  await print(json === true ? JSON.stringify(progress) : resultLines(progress));
  if (progress.state === 'failed') throw new CliError(`the import failed: ${progress.error ?? 'unknown error'}. To continue, run the command again`);
  return progress.state === 'stopped' ? EXIT.interrupted : EXIT.ok;
}

function foundLines({ agents, capture }: Found): string[] {
  const lines = agents.map(({ agent, files, bytes, since, newFiles, recentFiles }) => {
    if (files === 0 || since === null) return `${agent}: no past sessions found`;
    const done = recentFiles > 0 ? 'no changes' : 'all imported';
    return `${agent}: ${formatCount(files, 'file')} since ${new Date(since).toLocaleDateString('en-GB', { day: 'numeric', month: 'long', year: 'numeric' })}, ${formatBytes(bytes)}; ${newFiles === 0 ? done : `${newFiles.toLocaleString('en')} new or changed`}`;
  });
  const recent = agents.reduce((sum, { recentFiles }) => sum + recentFiles, 0);
  if (recent > 0) lines.push(`Agents may still write ${formatCount(recent, 'file')}, so the end of the last turn can be missing. To add it, import again in 5 minutes.`);
  if (agents.every(({ newFiles }) => newFiles === 0)) return lines;
  return [...lines, `Stores ${STORED[capture]}. A later import cannot add text to these sessions. The setting "capture" decides this: aep config check`];
}

function progressLine({ bytes, bytesDone, sessions, turns }: ImportProgress): string {
  const percent = bytes === 0 ? 0 : Math.floor((100 * bytesDone) / bytes);
  return `${'█'.repeat(percent / 5).padEnd(20, '░')} ${percent} %  ${formatCount(sessions, 'session')}, ${formatCount(turns, 'turn')}`;
}

/** Returns the result for people. */
export function resultLines({ state, sessions, turns, calls, inputTokens, outputTokens, events, unreadable, unknownLines, unknownVersions }: ImportProgress): string[] {
  const tokens = (inputTokens + outputTokens).toLocaleString('en');
  return [
    events === 0 ? 'Nothing new.' : `Imported ${formatCount(sessions, 'session')} with ${formatCount(turns, 'turn')}, ${formatCount(calls, 'call')} and ${tokens} tokens.`,
    ...(state === 'stopped' ? ['Stopped before the end. Run it again to continue.'] : []),
    ...(unreadable > 0 ? [`${formatCount(unreadable, 'file')} could not be read. The log of the collector says why.`] : []),
    ...(unknownLines > 0 ? [`${formatCount(unknownLines, 'line')} ${unknownLines === 1 ? 'was' : 'were'} not understood, written by ${escapeText(unknownVersions.join(', '))}. A newer version of aepkit may know them.`] : []),
  ];
}

function formatBytes(bytes: number): string {
  return bytes < 1_000_000 ? `${Math.ceil(bytes / 1000)} KB` : `${Math.round(bytes / 1_000_000).toLocaleString('en')} MB`;
}
