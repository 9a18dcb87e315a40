import { join } from 'node:path';

import { deriveIdempotencyKey } from '@aepkit/adapter-kit';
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

/** Returns the Events of the recorded transcripts, which it finds and reads as an import does. */
export async function pastEvents(
  { name, adapter, hookSettings }: RecordedAgent,
  ceiling: Capture = 'redacted',
): Promise<AepEvent[]> {
  const format = await TRANSCRIPT_FORMATS.get(name)?.();
  if (format === undefined) return [];
  await emptyHome();
  const [folder = ''] = format.folders;
  copyTranscripts(
    fileOf(name, 'transcripts'),
    folder.startsWith('~/') ? inHome(folder.slice(2)) : join(agentFolder(hookSettings), folder),
  );
  const steps = [];
  for (const file of await findTranscripts(name)) {
    const reader = format.createReader(file.path, await readCwd(file), file.modifiedAt);
    for await (const { lines } of transcriptLines(file)) {
      steps.push(...lines.flatMap((line) => reader.read(line) ?? []));
    }
    steps.push(...reader.end());
  }
  const hooks = adapter.create({ host: 'laptop', ceiling, namedRuns: true });
  return steps.flatMap(({ id, payload, time, events }) =>
    hooks
      .handle(payload, { idempotencyKey: deriveIdempotencyKey(id), time, events })
      .map(({ event }) => event),
  );
}
