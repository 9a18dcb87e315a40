// Stand-ins for what the hooks plugin, the history and a terminal provide.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';

import type { Observation } from '@aepkit/adapters/kit';
import { SILENT_LOGGER } from '@aepkit/endpoint/internal';
import type { History, SessionQuery, SessionSummary } from '@aepkit/history';
import { tempDir } from '@aepkit/testkit';
import { needs, stubHome } from '@aepkit/testkit/system';
import { onTestFinished, vi } from 'vitest';

import type { LiveSessionInfo } from '../../src/live/session/services.js';
import { Sessions, type SessionsDeps } from '../../src/live/session/sessions.js';
import type { Tracker } from '../../src/live/session/tracker.js';
import type { SessionName } from '../../src/live/shared/session-name.js';
import type { SessionPane } from '../../src/live/terminal/index.js';

type DeepPartial<T> = T extends object ? { readonly [K in keyof T]?: DeepPartial<T[K]> } : T;

/** The members of a session's summary that a test cares about. */
export type FakeSummary = DeepPartial<SessionSummary>;

/** Returns `History.sessions` for a list that the test may change. */
export function fakeSessions(list: () => readonly FakeSummary[]): History['sessions'] {
  return ({ sessionId, session, senders }: SessionQuery = {}) => {
    const found = list().filter(
      (summary) =>
        (sessionId === undefined || summary.sessionId === sessionId) &&
        (session === undefined || summary.session === session) &&
        (senders === undefined || senders.includes(summary.sender ?? '')),
    );
    return Promise.resolve(found as SessionSummary[]);
  };
}

/** Returns a table of sessions. By default, it stores nothing and claims nothing. */
export function createSessions(deps: Partial<SessionsDeps> = {}): Sessions {
  return new Sessions({
    hub: { connect: () => ({ close: () => undefined }) as never },
    hookIngest: { add: () => Promise.resolve([]) },
    history: { events: () => [] as never },
    instance: 'monitor',
    markArmed: () => undefined,
    logger: SILENT_LOGGER,
    ...deps,
  });
}

/**
 * Real live sessions with fake agents, which a test starts, changes and ends. `plugins` stands in
 * for the plugins inside them: `sent` has every message, with the id of its session.
 */
export function fakeLiveSessions(deps?: Partial<SessionsDeps>) {
  const sessions = createSessions(deps);
  const plugins = {
    listening: new Set<string>(),
    sent: [] as { readonly type: string }[],
    send({ session }: SessionName, message: { readonly type: string }): Promise<boolean> {
      const delivered = { ...message, session };
      plugins.sent.push(delivered);
      return Promise.resolve(plugins.listening.has(session));
    },
  };
  return Object.assign(sessions, {
    plugins,
    set(name: SessionName, changes: Partial<LiveSessionInfo> = {}) {
      const session = sessions.open(name, { isOwn: true });
      const tracker = {
        process: undefined,
        allowsNumbers: true,
        findCommandDigest: () => undefined,
        observe: () => ({ state: 'unknown', since: 0 }),
        otherProcesses: [],
        observeProcess: (): Observation => tracker.observe(),
        lowerPrompt: (text) => text,
        ...changes,
        hasEnded: false,
        end: () => void Object.assign(tracker, { hasEnded: true }),
      } satisfies Partial<Tracker> as Tracker;
      session.tracker = tracker;
      session.plugin.isListening = () => plugins.listening.has(name.session);
      session.plugin.send = (message) => plugins.send(name, message);
      return session;
    },
    end: (name: SessionName) => sessions.get(name)?.tracker?.end(),
  });
}

/** An empty pane that takes everything. */
export function fakePane(members: Partial<SessionPane> = {}): SessionPane {
  return {
    terminal: { program: 'tmux', name: 'work:0.0', socket: '/tmp/tmux', pane: '%1' },
    attachCommand: 'tmux attach',
    read: () => Promise.resolve({ lines: [], cursorLine: 0, cursor: '' }),
    paste: () => Promise.resolve(true),
    submit: () => Promise.resolve(true),
    acceptsKeys: () => Promise.resolve(true),
    press: () => Promise.resolve(),
    focus: () => Promise.resolve(true),
    readState: () => 'active',
    ...members,
  };
}

/** Gives the test an empty home folder. */
export async function freshHome() {
  const home = await tempDir();
  stubHome(home.path);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await home.remove();
  });
  return home;
}

/** Puts shell scripts first on the PATH until the test ends. */
export async function fakePrograms(scripts: Readonly<Record<string, string>>) {
  needs('sh');
  // aepkit runs nothing from the folder for temporary files.
  const folder = await mkdtemp(join(homedir(), '.programs-'));
  for (const [name, script] of Object.entries(scripts)) {
    await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  }
  vi.stubEnv('PATH', `${folder}${delimiter}${process.env.PATH}`);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true, force: true });
  });
}
