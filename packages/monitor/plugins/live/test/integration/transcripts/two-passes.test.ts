// An import stores outlines first, and calls later. Nobody may be able to tell from the result.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Ceilings, HookAdapter } from '@aepkit/adapter-kit';
import { adapter } from '@aepkit/adapters/claude-code';
import { agentFolder, loadAgent } from '@aepkit/agents';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import { createStateStore } from '@aepkit/endpoint/testing';
import { type AepEvent, CAPTURES, type WireEvent } from '@aepkit/envelope';
import { type History, openHistory } from '@aepkit/history';
import { SessionSpans } from '@aepkit/otlp/genai';
import { askData } from '@aepkit/plugin-core';
import { resolveCeilings } from '@aepkit/taxonomy/producer';
import { copyTranscripts, tempDir } from '@aepkit/testkit';
import { stubHome } from '@aepkit/testkit/system';
import { afterEach, expect, it, vi } from 'vitest';

import { createHookIngest } from '../../../src/hooks/ingest.js';
import { Imports } from '../../../src/transcripts/import-job.js';
import { recordingsOf } from '../../support.js';
import { createDeps, said, untilEnd } from '../../transcripts/transcript-support.js';

vi.setConfig({ testTimeout: 120_000 });
afterEach(() => void vi.unstubAllEnvs());

const AGENTS = await Promise.all([...TRANSCRIPT_FORMATS.keys()].map(loadAgent));
/** These follow the order of arrival, or the clock. */
const POSITIONS = new Set(['seenAt', 'now', 'revision', 'lastType']);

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
  // This makes today the latest day, so that all recordings are older.
  mkdirSync(join(home, '.claude/projects/today'));
  writeFileSync(join(home, '.claude/projects/today/empty.jsonl'), '');
}

async function openCollector(data: string, levels: Ceilings) {
  mkdirSync(data);
  const history = await openHistory({ path: join(data, 'history.sqlite') });
  const adapters = new Map<string, HookAdapter>(
    AGENTS.map(({ adapter }) => [adapter.agent, adapter.create({ host: 'box', ...levels })]),
  );
  const ingest = async (events: readonly WireEvent[]) => ({
    admissions: await history.append(events),
  });
  const hookIngest = createHookIngest({ adapters, history, hub: { ingest } });
  const imports = new Imports(createStateStore(data), {
    ...createDeps({ adapter, history, hookIngest }),
    planCapture: () => ({ levels, redaction: {} }),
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

it.for([...CAPTURES, undefined])(
  'two passes over the recordings of all agents give the Events, sessions, costs and spans of one, at the capture level %s',
  async (ceiling) => {
    await using home = await tempDir();
    stubHome(home.path);
    for (const { hookSettings } of AGENTS) {
      vi.stubEnv(hookSettings.folderVariable ?? '_', undefined);
    }
    for (const name of ['XDG_DATA_HOME', 'XDG_CONFIG_HOME']) vi.stubEnv(name, undefined);
    await using one = await openCollector(home.file('one'), resolveCeilings({ ceiling }));
    await using two = await openCollector(home.file('two'), resolveCeilings({ ceiling }));

    // Keeping up reads each file whole.
    one.imports.start({});
    await untilEnd(one.imports);
    await copyRecordings(home.path);
    await one.imports.keepUp();

    const mark = vi.spyOn(two.history, 'mark');
    two.imports.start({});
    await untilEnd(two.imports);
    const outlines = mark.mock.calls.filter(([, { callsPending }]) => callsPending);
    const sessions = await two.history.sessions();
    expect(new Set(sessions.map(({ agent }) => agent)).size).toBe(AGENTS.length);
    expect(outlines).toHaveLength(sessions.length);
    expect(sessions.filter(({ marks }) => marks.callsPending)).toEqual([]);

    const [expected, actual] = [await readResults(one), await readResults(two)];
    expect([...actual.keys()]).toEqual([...expected.keys()]);
    for (const [name, result] of actual) expect.soft(result, name).toEqual(expected.get(name));
  },
);
