import { AGENTS } from '@aepkit/agents';
import { createStateStore, SILENT_LOGGER } from '@aepkit/endpoint/internal';
import type { WireEvent } from '@aepkit/envelope';
import { openHistory } from '@aepkit/history';
import { computeStatus } from '@aepkit/model/activity';
import { copyTranscripts, readRecording, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { FROM_HOOKS } from '../../../../src/live/ingest/hook-principal.js';
import { HookIngest } from '../../../../src/live/ingest/ingest.js';
import { Reconciler } from '../../../../src/live/session/reconciler.js';
import { Trackers } from '../../../../src/live/session/trackers.js';
import { Imports } from '../../../../src/live/transcripts/import-job.js';
import { createSessions } from '../../../live/fakes.js';
import { recordingsOf } from '../../../live/support.js';
import { createDeps } from '../../../live/transcripts/transcript-support.js';

vi.setConfig({ testTimeout: 60_000 });
const PATIENT = { timeout: 40_000 };

/** A monitor without its server, beside an agent that has written its recorded session. */
async function machine(agent: string, variable: string, folder: string) {
  const dir = await tempDir();
  const recordings = recordingsOf(agent);
  vi.stubEnv(variable, dir.path);
  copyTranscripts(new URL('transcripts', recordings), dir.file(folder));
  const loaded = await AGENTS.get(agent)!();
  const { adapter } = loaded;
  const history = await openHistory({ path: dir.file('history.sqlite') });
  const live = adapter.create({ host: 'box' });
  const ingest = async (events: readonly WireEvent[]) => ({
    admissions: await history.append(events),
  });
  const adapters = new Map([[agent, live]]);
  const hookIngest = new HookIngest({ adapters, history, hub: { ingest } });
  const parts = createDeps({ adapter, history, hookIngest });
  const place = { state: createStateStore(dir.path), logger: SILENT_LOGGER };
  const sessions = createSessions({ hookIngest });
  const liveDeps = {
    ...parts,
    ...place,
    sessions,
    agents: [loaded],
    adapters,
  };
  const trackers = await Trackers.open(liveDeps);
  const reconciler = new Reconciler({ ...liveDeps, trackers });
  onTestFinished(async () => {
    await reconciler.close();
    await history.close();
    await dir.remove();
    vi.unstubAllEnvs();
  });
  return {
    history,
    reconciler,
    imports: await Imports.open(createStateStore(dir.path), parts),
    /** Stores the hook calls of a scenario, or of all. */
    async play(only?: string) {
      const lines = readRecording(new URL('sessions.jsonl', recordings)).filter(
        ({ scenario }) => scenario === (only ?? scenario),
      );
      for (const record of lines.map(({ payload }) => live.read(payload))) {
        await hookIngest.take(record, FROM_HOOKS);
        trackers.hookCalled(record);
      }
    },
  };
}

it.each([
  ['opencode', 0, 'XDG_DATA_HOME', 'opencode'],
  ['pi', 0, 'PI_CODING_AGENT_DIR', 'sessions'],
  ['cline', 0, 'CLINE_DIR', 'data/sessions'],
  ['copilot-cli', 18, 'COPILOT_HOME', 'session-state'],
  ['qwen-code', 18, 'QWEN_HOME', 'projects'],
])(
  'an import adds nothing to a session that %s has reported, except the tokens of %i answers',
  async (agent, answers, variable, folder) => {
    const { play, imports } = await machine(agent, variable, folder);
    await play();
    imports.start({ from: [agent] });
    await expect.poll(() => imports.progress()?.state, PATIENT).toBe('done');
    expect(imports.progress()).toMatchObject({
      files: 1,
      leftOut: [],
      unknownLines: 0,
      turns: 0,
      calls: 0,
      answers,
      events: answers,
    });
  },
);

it.each([
  ['model-error', ['run.started', 'run.failed']],
  [
    'permission-denied',
    ['attention.answered', 'attention.resolved', 'x.copilot-cli.tool.unfinished', 'run.cancelled'],
  ],
])(
  'the transcript ends a turn of Copilot CLI with a %s, which no hook reports',
  async (scenario, ending) => {
    const { play, reconciler, history } = await machine(
      'copilot-cli',
      'COPILOT_HOME',
      'session-state',
    );
    await play(scenario);
    await reconciler.pollAll();
    const types = async () =>
      (await Array.fromAsync(history.events()))
        .map(({ event }) => event.type)
        .filter((type) => !type.includes('.session.') && !type.endsWith('.usage'));
    expect((await types()).slice(-ending.length)).toEqual(ending);
  },
);

it('imported sessions that finished before the first start are quiet, not your turn', async () => {
  const { imports, history } = await machine('claude-code', 'CLAUDE_CONFIG_DIR', 'projects');
  imports.start({ from: ['claude-code'] });
  await expect.poll(() => imports.progress()?.state, PATIENT).toBe('done');
  await history.caughtUp();
  const states = (await history.sessions()).map(
    ({ activity, marks }) => computeStatus(activity!, Date.now(), marks.seenAt).state,
  );
  expect(states).toEqual(['quiet', 'quiet', 'quiet', 'quiet']);
});
