// Stand-ins for what the hooks plugin, the history and tmux provide.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';

import type { History, SessionQuery, SessionSummary } from '@aepkit/history';
import { tempDir } from '@aepkit/testkit';
import { needs, stubHome } from '@aepkit/testkit/system';
import { onTestFinished, vi } from 'vitest';

import {
  type AgentPlugins,
  type LiveSessionInfo,
  type LiveSessions,
  type SessionName,
  toSessionKey,
} from '../src/hooks/index.js';
import type { SessionPane } from '../src/terminal/index.js';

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

/** Live sessions that a test starts, changes and ends. */
export function fakeLiveSessions() {
  const sessions = new Map<string, { name: SessionName; info: LiveSessionInfo }>();
  const service: LiveSessions = {
    find: (name) => sessions.get(toSessionKey(name))?.info,
    list: () => Array.from(sessions.values(), ({ name }) => name),
    onGauges: () => undefined,
  };
  return {
    ...service,
    set(name: SessionName, changes: Partial<LiveSessionInfo> = {}): void {
      const info: LiveSessionInfo = {
        process: undefined,
        allowsNumbers: true,
        findCommandDigest: () => undefined,
        observe: () => ({ state: 'unknown', since: 0 }),
        lowerPrompt: (text) => text,
        ...changes,
      };
      sessions.set(toSessionKey(name), { name, info });
    },
    end: (name: SessionName) => sessions.delete(toSessionKey(name)),
  };
}

/** The plugins inside agents. `sent` has every message, with the id of its session. */
export function fakeAgentPlugins() {
  const listening = new Set<string>();
  const sent: { readonly type: string }[] = [];
  const service: AgentPlugins = {
    isListening: ({ session }) => listening.has(session),
    send({ session }, message) {
      const delivered = { ...message, session };
      sent.push(delivered);
      return Promise.resolve(listening.has(session));
    },
  };
  return { ...service, listening, sent };
}

/** A tmux pane that passes its commands to `tmux`. */
export function fakePane(members: Partial<SessionPane> = {}): SessionPane {
  return {
    socket: '/tmp/tmux',
    id: '%1',
    sessionId: '$1',
    name: 'work:0.0',
    tmux: () => Promise.resolve(''),
    loadBuffer: () => Promise.resolve(),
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
