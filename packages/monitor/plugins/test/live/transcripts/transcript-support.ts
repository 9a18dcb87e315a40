import { cpSync, readdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { adapter } from '@aepkit/adapters/claude-code';
import { adapter as codex } from '@aepkit/adapters/codex';
import { adapter as gemini } from '@aepkit/adapters/gemini-cli';
import type { AdapterDefinition } from '@aepkit/adapters/kit';
import { loadAgent } from '@aepkit/agents';
import { createStateStore, SILENT_LOGGER } from '@aepkit/endpoint/internal';
import type { AepEvent, Capture, WireEvent } from '@aepkit/envelope';
import { type History, openHistory } from '@aepkit/history';
import type { Ingress } from '@aepkit/hub';
import type { ImportProgress } from '@aepkit/model/api';
import { tempDir } from '@aepkit/testkit';
import { expect, vi } from 'vitest';

import { reopenIfAnswerIsLost } from '../../../src/live/approvals/held-requests.js';
import { HookIngest } from '../../../src/live/ingest/ingest.js';
import { Reconciler, type ReconcilerDeps } from '../../../src/live/session/reconciler.js';
import type { TranscriptDeps } from '../../../src/live/session/store-steps.js';
import { Trackers } from '../../../src/live/session/trackers.js';
import { Imports } from '../../../src/live/transcripts/import-job.js';
import type { ImportDeps } from '../../../src/live/transcripts/import-run.js';
import type { ImportQuery } from '../../../src/live/transcripts/imported-files.js';
import { createReadTasks } from '../../../src/live/transcripts/read-tasks.js';
import { createSessions } from '../fakes.js';

const ANYBODY: Ingress = {
  principal: { name: 'owner', scopes: new Set(['emit']), authenticated: true, isHook: true },
  via: 'adapter',
};

/** Runs the reader in this thread. Like a real thread, it closes its files when it's stopped. */
function createFakeThread(): ImportDeps['thread'] {
  const tasks = createReadTasks();
  const opened: number[] = [];
  return {
    call(task, ...values) {
      if (task === 'open') opened.push(values[0] as number);
      return Reflect.apply(tasks[task], tasks, values) as never;
    },
    async stop() {
      await Promise.all(opened.splice(0).map((id) => tasks.close(id)));
    },
  };
}

export function findRecordings(agent: string): string {
  return fileURLToPath(
    new URL(
      `recordings/${agent}/transcripts`,
      import.meta.resolve('@aepkit/adapters/package.json'),
    ),
  );
}

export interface Machine {
  readonly history: History;
  readonly deps: TranscriptDeps & ImportDeps;
  /** The data folder. */
  readonly data: string;
  /** Folder with all transcripts of the agent. */
  readonly past: string;
  /** Folder with the transcripts of a project. */
  readonly folder: string;
  readonly hook: (
    payload: object,
    time: number,
    ceiling?: Capture,
  ) => Promise<readonly WireEvent[]>;
  readonly reconciler: Reconciler;
  readonly imports: Imports;
  /** @param isWriting whether the agent still writes the transcripts */
  readonly runImport: (
    isWriting?: boolean,
    project?: string,
    capture?: ImportQuery['capture'],
  ) => Promise<ImportProgress>;
  readonly events: () => Promise<readonly AepEvent[]>;
}

export interface MachineOptions {
  readonly ceiling?: Capture;
}

export const CLAUDE = { adapter, variable: 'CLAUDE_CONFIG_DIR', folder: 'projects' };
export const CODEX = { adapter: codex, variable: 'CODEX_HOME', folder: 'sessions' };
export const GEMINI = { adapter: gemini, variable: 'HOME', folder: '.gemini/tmp' };

interface PartOptions {
  readonly adapter: AdapterDefinition;
  readonly history: History;
  readonly hookIngest: HookIngest;
  readonly ceiling?: Capture;
}

/** Returns the parts of a monitor that read transcripts. They work in this thread, on sources. */
export function createDeps({
  adapter,
  history,
  hookIngest,
  ceiling = 'metadata',
}: PartOptions): TranscriptDeps & ImportDeps & Pick<ReconcilerDeps, 'checkRequests' | 'onMove'> {
  return {
    onMove: () => Promise.resolve(),
    checkRequests: (live, observation) => reopenIfAnswerIsLost(history, live, observation),
    createAdapter: () => adapter.create({ host: 'box', ceiling, namedRuns: true }),
    readStep: ({ payload, time, events }, reader, options) =>
      Promise.resolve(reader.read(payload, { ...options, time, events })),
    thread: createFakeThread(),
    planCapture: (capture) => ({
      capture: capture ?? ceiling,
      levels: { ceiling: capture ?? ceiling, ceilings: {} },
      redaction: {},
    }),
    hub: { prepare: (events) => Promise.resolve(events) },
    hookIngest,
    history,
    flushSpools: () => Promise.resolve(),
    logger: SILENT_LOGGER,
  };
}

/** A monitor without its server, beside an agent that has a past. */
export async function withMachine<T>(
  use: (machine: Machine) => Promise<T>,
  { adapter, variable, folder } = CLAUDE,
  { ceiling = 'redacted' }: MachineOptions = {},
): Promise<T> {
  await using dir = await tempDir();
  vi.stubEnv(variable, dir.path);
  const past = dir.file(folder);
  cpSync(findRecordings(adapter.agent), past, { recursive: true });
  const history = await openHistory({ path: dir.file('history.sqlite') });
  const options = { host: 'box', ceiling };
  const ingest = async (events: readonly WireEvent[]) => ({
    admissions: await history.append(events),
  });
  const adapters = new Map([[adapter.agent, adapter.create(options)]]);
  const hookIngest = new HookIngest({ adapters, history, hub: { ingest } });
  const deps = createDeps({ adapter, history, hookIngest, ceiling });
  const imports = await Imports.open(createStateStore(dir.path), deps);
  const agents = [await loadAgent(adapter.agent)];
  const liveDeps = {
    ...deps,
    sessions: createSessions({ hookIngest }),
    agents,
    adapters,
    state: createStateStore(dir.path),
    logger: SILENT_LOGGER,
  };
  const trackers = await Trackers.open(liveDeps);
  const reconciler = new Reconciler({ ...liveDeps, trackers });
  const reader = adapter.create(options);
  const hook = async (
    payload: object,
    time: number,
    ceiling?: Capture,
  ): Promise<readonly WireEvent[]> => {
    const record = reader.read(payload, { time, ceiling });
    const events = await hookIngest.take(record, ANYBODY);
    trackers.hookCalled(record);
    if ('transcript_path' in payload) {
      trackers.setPaths(record, { transcript: payload.transcript_path, folder: undefined });
    }
    return events;
  };
  try {
    return await use({
      history,
      deps,
      data: dir.path,
      past,
      folder: dir.file('projects', '-home-dev-shop'),
      hook,
      reconciler,
      imports,
      async runImport(isWriting = false, project, capture) {
        const time = isWriting ? Date.now() / 1000 : 1000;
        for (const entry of readdirSync(past, { recursive: true, withFileTypes: true })) {
          utimesSync(join(entry.parentPath, entry.name), time, time);
        }
        imports.start({ from: [adapter.agent], project, capture });
        await vi.waitFor(
          () => {
            expect(imports.progress()?.state).not.toBe('running');
          },
          { timeout: 20_000, interval: 5 },
        );
        await history.caughtUp();
        return imports.progress()!;
      },
      events: async () => (await Array.fromAsync(history.events())).map(({ event }) => event),
    });
  } finally {
    await Promise.all([imports.close(), reconciler.close()]);
    await history.close();
    vi.unstubAllEnvs();
  }
}

/** Returns what Events say, without their positions. */
export function said(events: readonly AepEvent[]): readonly string[] {
  return events.map(({ seq: _seq, ...event }) => JSON.stringify(event)).sort();
}

export async function untilEnd(imports: Imports, state = 'done'): Promise<void> {
  await expect.poll(() => imports.progress()?.state, { timeout: 20_000, interval: 5 }).toBe(state);
}
