import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

import {
  deriveIdempotencyKey,
  type TranscriptFormat,
  type TranscriptStep,
  withRules,
} from '@aepkit/adapters/kit';
import type { AepEvent, Capture } from '@aepkit/envelope';
import {
  copyTranscripts,
  readRecording,
  type RecordedLine,
  type TempDir,
  tempDir,
} from '@aepkit/testkit';
import { stubHome } from '@aepkit/testkit/system';
import { onTestFinished, vi } from 'vitest';

import { type Agent, AGENTS } from '../src/index.js';
import { agentFolder, inHome } from '../src/installed-agent.js';
import {
  findTranscripts,
  readCwd,
  TRANSCRIPT_FORMATS,
  transcriptLines,
} from '../src/transcripts.js';

/** An agent with the hook calls that were recorded from it. */
export interface RecordedAgent extends Agent {
  readonly name: string;
  readonly lines: readonly RecordedLine[];
}

/** Returns a file or folder among the recordings of an agent. */
const fileOf = (name: string, path: string): URL =>
  new URL(`recordings/${name}/${path}`, import.meta.resolve('@aepkit/adapters/package.json'));

export const agents: readonly RecordedAgent[] = await Promise.all(
  [...AGENTS].map(async ([name, load]) => {
    const lines = readRecording(fileOf(name, 'sessions.jsonl')).filter(
      ({ hook }) => hook !== 'notify',
    );
    return { ...(await load()), name, lines };
  }),
);

/** Creates a home folder in which this test looks for agents. */
export async function emptyHome(): Promise<TempDir> {
  const home = await tempDir();
  const variables = agents.flatMap(({ hookSettings }) => hookSettings.folderVariable ?? []);
  for (const name of [
    'AEP_STATE',
    'AEP_DATA',
    'XDG_STATE_HOME',
    'XDG_DATA_HOME',
    'XDG_CONFIG_HOME',
    ...variables,
  ]) {
    vi.stubEnv(name, undefined);
  }
  stubHome(home.path);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await home.remove();
  });
  return home;
}

export function liveEvents(
  { adapter, lines }: RecordedAgent,
  ceiling: Capture = 'redacted',
): AepEvent[] {
  const hooks = adapter.create({ host: 'laptop', ceiling });
  return lines.flatMap(({ payload }) => hooks.handle(payload).map(({ event }) => event));
}

/** A transcript among the recordings of an agent. */
export interface RecordedTranscript {
  readonly path: string;
  readonly cwd?: string | undefined;
  readonly lines: readonly string[];
}

/** Returns the transcripts of the recorded session, which it finds and reads as an import does. */
async function findRecorded(
  { name, hookSettings }: RecordedAgent,
  source = fileOf(name, 'transcripts'),
): Promise<RecordedTranscript[]> {
  const format = await TRANSCRIPT_FORMATS.get(name)?.();
  if (format === undefined) return [];
  await emptyHome();
  const [folder = ''] = format.folders;
  copyTranscripts(
    source,
    folder.startsWith('~/') ? inHome(folder.slice(2)) : join(agentFolder(hookSettings), folder),
  );
  return await Array.fromAsync(await findTranscripts(name), async (file) => {
    const parts = await Array.fromAsync(transcriptLines(file), ({ lines }) => lines);
    return { path: file.path, cwd: await readCwd(file), lines: parts.flat() };
  });
}

const OTHER_TRANSCRIPTS = /^(?:(?:cases|older|code-mode)[\\/].+|killed-.+)\.jsonl$/;

/** Returns every transcript of an agent, including special cases and older versions. */
export async function findAll(agent: RecordedAgent): Promise<RecordedTranscript[]> {
  const folder = fileURLToPath(fileOf(agent.name, ''));
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const files = await findRecorded(agent);
  for (const name of names) {
    const path = join(folder, name);
    if (OTHER_TRANSCRIPTS.test(name)) {
      files.push({ path, lines: readFileSync(path, 'utf8').trim().split('\n') });
    } else if (/^database-.+\.sql$/.test(name)) {
      await using dir = await tempDir();
      cpSync(path, dir.file(`${agent.name}.db.sql`));
      files.push(...(await findRecorded(agent, pathToFileURL(dir.path))));
    }
  }
  return files;
}

/** Returns the steps of a finished transcript, and its reader. */
export function readSteps(
  { adapter }: RecordedAgent,
  format: TranscriptFormat,
  { path, cwd, lines }: RecordedTranscript,
) {
  const reader = withRules(format.createReader(path, cwd), adapter);
  return { steps: [...lines.flatMap((line) => reader.read(line) ?? []), ...reader.end()], reader };
}

/** Returns the Events that an import makes of some steps. */
export function toEvents(
  { adapter }: RecordedAgent,
  steps: readonly TranscriptStep[],
  ceiling: Capture = 'redacted',
): AepEvent[] {
  const hooks = adapter.create({ host: 'laptop', ceiling, namedRuns: true });
  return steps.flatMap(({ id, payload, time, events }) =>
    hooks
      .handle(payload, { idempotencyKey: deriveIdempotencyKey(id), time, events })
      .map(({ event }) => event),
  );
}

/** Returns the Events of the transcripts of the recorded session. */
export async function pastEvents(agent: RecordedAgent, ceiling?: Capture): Promise<AepEvent[]> {
  const format = await TRANSCRIPT_FORMATS.get(agent.name)?.();
  if (format === undefined) return [];
  const steps = (await findRecorded(agent)).flatMap((file) => readSteps(agent, format, file).steps);
  return toEvents(agent, steps, ceiling);
}
