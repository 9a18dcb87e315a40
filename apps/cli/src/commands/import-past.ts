import { resolve } from 'node:path';

import { formatCount } from '@aepkit/activity';
import type { FoundTranscripts, ImportProgress } from '@aepkit/collector';

import { CliError, EXIT, interruptible } from '../command.js';
import { type Endpoint, fetchJson, findEndpoint } from '../endpoint.js';
import { timeOfFlag } from '../flags.js';
import { escapeText, print, Progress, say } from '../terminal.js';

/** Options of `aep import --from`. */
export interface ImportPastOptions {
  readonly url?: string;
  /** Name of an agent, or `all`. */
  readonly from: string;
  readonly since?: string;
  readonly project?: string;
  readonly dryRun?: boolean;
  readonly json?: boolean;
}

/** The answer of `GET /api/transcripts`. */
interface Found {
  readonly agents: readonly FoundTranscripts[];
  readonly capture: keyof typeof STORED;
}

const POLL_MS = 250;

/** Content that an import stores, by the setting `capture`. */
const STORED = {
  none: 'times only',
  metadata: 'names, numbers and tokens, but no text',
  default: 'names, numbers, tokens and folders, but no prompts and no output',
  redacted: 'prompts, commands and output, with secrets removed',
  full: 'prompts, commands and output as they are, with secrets',
} as const;

/** Imports the past sessions of agents from the files in which they keep them. */
export async function importPast(options: ImportPastOptions): Promise<number> {
  const endpoint = await findEndpoint(options);
  const query = {
    ...(options.from === 'all' ? {} : { from: [options.from] }),
    ...(options.since === undefined ? {} : { since: timeOfFlag('since', options.since) }),
    ...(options.project === undefined ? {} : { project: resolve(options.project) }),
  };
  const found = (await fetchJson(endpoint, `api/transcripts?${parameters(query)}`, { missing: 'cannot import past sessions' })) as Partial<Found> | undefined;
  if (!Array.isArray(found?.agents)) throw new CliError(`${endpoint.url} is not a collector`);
  if (options.dryRun === true && options.json === true) {
    await print(JSON.stringify(found));
    return EXIT.ok;
  }
  for (const text of foundLines(found as Found)) say(text);
  if (options.dryRun === true) return EXIT.ok;
  const result = await run(endpoint, query);
  if (options.json === true) await print(JSON.stringify(result));
  else for (const text of resultLines(result)) await print(text);
  if (result.state === 'failed') throw new CliError(`the import failed: ${result.error ?? 'unknown error'}`);
  return result.state === 'stopped' ? EXIT.interrupted : EXIT.ok;
}

async function run(endpoint: Endpoint, query: object): Promise<ImportProgress> {
  const progress = new Progress();
  const request = async (method: string, body?: string): Promise<ImportProgress> => {
    const headers = body === undefined ? {} : { 'content-type': 'application/json' };
    return ((await fetchJson(endpoint, 'api/import', { method, headers, ...(body === undefined ? {} : { body }) })) as { readonly import: ImportProgress }).import;
  };
  return await interruptible(async (signal) => {
    let state = await request('POST', JSON.stringify(query));
    while (state.state === 'running') {
      await new Promise<void>((done) => setTimeout(done, POLL_MS));
      state = await request(signal.aborted ? 'DELETE' : 'GET');
      progress.show(() => progressLine(state));
    }
    return state;
  }).finally(() => {
    progress.clear();
  });
}

function parameters(query: { readonly from?: readonly string[]; readonly since?: number; readonly project?: string }): string {
  return new URLSearchParams(Object.entries(query).map(([name, value]): [string, string] => [name, String(value)])).toString();
}

function foundLines({ agents, capture }: Found): string[] {
  const lines = agents.map(({ agent, files, bytes, since, newFiles, recentFiles }) => {
    if (files === 0 || since === null) return `${escapeText(agent)}: no past sessions found`;
    const done = recentFiles > 0 ? 'no changes' : 'all imported';
    return `${escapeText(agent)}: ${formatCount(files, 'file')} since ${new Date(since).toLocaleDateString('en-GB', { day: 'numeric', month: 'long', year: 'numeric' })}, ${formatBytes(bytes)}; ${newFiles === 0 ? done : `${newFiles.toLocaleString('en')} new or changed`}`;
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
