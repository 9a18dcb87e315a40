// Nobody may be able to tell from the result that an import was interrupted.
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { adapter } from '@aepkit/adapters/claude-code';
import type { HookAdapter } from '@aepkit/adapters/kit';
import { agentFolder, loadAgent } from '@aepkit/agents';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import { createStateStore } from '@aepkit/endpoint/internal';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { type History, openHistory } from '@aepkit/history';
import { IMPORTS_STATE } from '@aepkit/history/storage/data-folder';
import { backupData, restoreData } from '@aepkit/history/storage/maintenance';
import { standardSchema } from '@aepkit/model/api/server';
import { resolveCeilings } from '@aepkit/taxonomy/internal';
import { copyTranscripts, tempDir } from '@aepkit/testkit';
import { stubHome } from '@aepkit/testkit/system';
import * as Type from 'typebox';
import { afterEach, expect, it, vi } from 'vitest';

import { askData } from '../../../../src/core/index.js';
import { HookIngest } from '../../../../src/live/ingest/ingest.js';
import { Imports } from '../../../../src/live/transcripts/import-job.js';
import { SessionSpans } from '../../../../src/otlp/genai.js';
import { recordingsOf } from '../../../live/support.js';
import { createDeps, said, untilEnd } from '../../../live/transcripts/transcript-support.js';

vi.setConfig({ testTimeout: 120_000 });
afterEach(() => void vi.unstubAllEnvs());

const AGENTS = await Promise.all([...TRANSCRIPT_FORMATS.keys()].map(loadAgent));
/** These follow the order of arrival, or the clock. */
const POSITIONS = new Set(['seenAt', 'lastType', 'now', 'revision']);

async function copyRecordings(home: string): Promise<void> {
  for (const { adapter, hookSettings } of AGENTS) {
    const [folder = ''] = (await TRANSCRIPT_FORMATS.get(adapter.agent)!()).folders;
    copyTranscripts(
      new URL('transcripts', recordingsOf(adapter.agent)),
      folder.startsWith('~/')
        ? join(home, folder.slice(2))
        : join(agentFolder(hookSettings), folder),
    );
  }
}

async function openMonitor(data: string, isStored = (_event: AepEvent) => true) {
  const levels = resolveCeilings({ ceiling: 'redacted' });
  mkdirSync(data, { recursive: true });
  const history = await openHistory({ path: join(data, 'history.sqlite') });
  const adapters = new Map<string, HookAdapter>(
    AGENTS.map(({ adapter }) => [adapter.agent, adapter.create({ host: 'box', ...levels })]),
  );
  const ingest = async (events: readonly WireEvent[]) => ({
    admissions: await history.append(events),
  });
  const hookIngest = new HookIngest({ adapters, history, hub: { ingest } });
  for (const each of adapters.values()) {
    const append = each.append.bind(each);
    each.append = (session, events) => append(session, events.filter(isStored));
  }
  const imports = await Imports.open(createStateStore(data), {
    ...createDeps({ adapter, history, hookIngest }),
    planCapture: () => ({ capture: levels.ceiling, levels, redaction: {} }),
  });
  return {
    data,
    history,
    imports,
    async [Symbol.asyncDispose]() {
      await imports.close();
      await history.close();
    },
  };
}

/** Returns the spans that the OTLP export makes of a session, in any order. */
function toSpans(events: readonly AepEvent[]): string[] {
  const { source, session = '' } = events[0]!;
  const spans = new SessionSpans(source, session);
  return events.flatMap((event) => spans.add(event).map((span) => JSON.stringify(span))).sort();
}

/** Returns all that people and other programs get to see, by a name for each part. */
async function readResults({ data, history }: { data: string; history: History }) {
  await history.caughtUp();
  const ask = async (path: string): Promise<unknown> => {
    const response = await askData(data, `/api/${path}`);
    expect([path, response.status]).toEqual([path, 200]);
    return JSON.parse(await response.text(), (name, value: unknown) =>
      POSITIONS.has(name) ? undefined : value,
    );
  };
  const results = new Map([['usage', await ask('usage?since=1770000000000&until=1800000000000')]]);
  for (const { sessionId, source, session } of await history.sessions()) {
    const events = await Array.fromAsync(history.events({ source, session }), ({ event }) => event);
    results.set(`${source} Events`, said(events));
    results.set(`${source} spans`, toSpans(events));
    for (const route of ['', '/markdown', '/files']) {
      results.set(`${source} GET ${route}`, await ask(`sessions/${sessionId}${route}`));
    }
  }
  return results;
}

/** Leaves the turns without their calls, and each file in a state that this version lacks. */
async function importPartly(data: string): Promise<void> {
  await using partial = await openMonitor(data, ({ type }) =>
    /(?:^|\.)(?:session\.|run\.|delegation\.|message\.submitted)/.test(type),
  );
  partial.imports.start({});
  await untilEnd(partial.imports);

  const schema = standardSchema(Type.Any());
  const state = await createStateStore(data).open({ name: IMPORTS_STATE, schema, ifLost: '' });
  const saved = state.value as { files: [string, object][] };
  const files = saved.files.map(([key, entry]) => [key, { ...entry, state: 'half-read' }]);
  await state.save({ ...saved, files, queries: [], unfinished: {} });
}

it('restoring a backup removes the saved imports, at their current version', async () => {
  await using dir = await tempDir();
  stubHome(dir.path);
  const data = dir.file('data');
  {
    await using monitor = await openMonitor(data);
    monitor.imports.start({});
    await untilEnd(monitor.imports);
  }
  await backupData(data, dir.file('backup'));
  expect(readdirSync(join(data, 'plugin-state'))).toHaveLength(1);
  restoreData(data, dir.file('backup'));
  expect(readdirSync(join(data, 'plugin-state'))).toEqual([]);
});

it("another version's unfinished import completes by itself, with the Events, costs and spans of a clean one", async () => {
  await using home = await tempDir();
  stubHome(home.path);
  for (const { hookSettings } of AGENTS) vi.stubEnv(hookSettings.folderVariable ?? '_', undefined);
  for (const name of ['XDG_DATA_HOME', 'XDG_CONFIG_HOME']) vi.stubEnv(name, undefined);
  await copyRecordings(home.path);
  await using clean = await openMonitor(home.file('clean'));
  clean.imports.start({});
  await untilEnd(clean.imports);

  await importPartly(home.file('resumed'));
  await using resumed = await openMonitor(home.file('resumed'));
  void resumed.imports.watch(() => false);
  await untilEnd(resumed.imports);
  const { calls } = clean.imports.progress()!;
  expect(resumed.imports.progress()).toMatchObject({ sessions: 0, turns: 0, calls });
  const sessions = await resumed.history.sessions();
  expect(new Set(sessions.map(({ agent }) => agent)).size).toBe(AGENTS.length);

  const [expected, actual] = [await readResults(clean), await readResults(resumed)];
  expect([...actual.keys()]).toEqual([...expected.keys()]);
  for (const [name, result] of actual) expect.soft(result, name).toEqual(expected.get(name));
});
