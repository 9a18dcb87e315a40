// A home folder with a project, a connected stand-in for Claude Code, and a real tmux.
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { installHooks } from '@aepkit/agents/hooks';
import { processScope } from '@aepkit/agents/process';
import type { Plugin } from '@aepkit/plugin';
import { tempDir } from '@aepkit/testkit';
import { skipUnless, stubHome } from '@aepkit/testkit/system';
import { expect, onTestFinished, vi } from 'vitest';

import { loadStartableAgents, startAgent } from '../../../src/live/launch/start-agent.js';
import {
  checkTmux,
  closePrivateTerminal,
  listPrivateTerminals,
} from '../../../src/live/terminal/private-terminal.js';
import { startLive } from '../support.js';

export const SLOW = { timeout: 90_000 };

interface Start {
  readonly pid: number;
  readonly args: string[];
  readonly env: Record<string, string>;
  readonly cwd: string;
}

export function write(file: string, text = ''): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { mode: 0o700 });
}

export function createRepository(folder: string): string {
  write(join(folder, '.git/HEAD'), 'ref: refs/heads/main\n');
  return folder;
}

/** Writes the two files by which a repository and its worktree name each other. */
export function linkWorktree(repository: string, worktree: string, name: string): string {
  write(join(repository, 'worktrees', name, 'gitdir'), join(worktree, '.git'));
  write(join(worktree, '.git'), `gitdir: ${join(repository, 'worktrees', name)}`);
  return worktree;
}

export async function createHome() {
  skipUnless((await checkTmux()) === undefined, 'needs tmux. .ci/run installs it');
  const dir = await tempDir();
  const home = join(realpathSync(dir.path), 'h');
  const data = join(home, 'data');
  const program = `'${process.execPath}' '${import.meta.dirname}/fake-agent.mjs'`;
  write(join(home, 'bin/claude'), `#!/bin/sh\n[ "$1" = --version ] || exec ${program} "$@"\n`);
  write(join(home, 'starts.jsonl'));
  stubHome(home);
  vi.stubEnv('PATH', `${home}/bin:${process.env.PATH}`).stubEnv('CLAUDE_CONFIG_DIR', undefined);
  onTestFinished(async () => {
    for (const { socket } of await listPrivateTerminals(data)) await closePrivateTerminal(socket);
    vi.unstubAllEnvs();
    await dir.remove();
  });

  const starts = (): Start[] => {
    const lines = readFileSync(join(home, 'starts.jsonl'), 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as Start);
  };
  return {
    home,
    data,
    shop: createRepository(join(home, 'shop')),
    starts,
    started: (index = 0) => vi.waitUntil(() => starts()[index], SLOW),
    input: ({ pid }: Start) => readFileSync(join(home, `${pid}.input`), 'utf8'),
  };
}

export async function createMachine(settings: object = {}, after: readonly Plugin[] = []) {
  const files = await createHome();
  const { data, shop } = files;
  await installHooks('claude-code', { program: import.meta.filename, data });
  const all = { data, capture: 'redacted', ...settings };
  let live = await startLive(all, { after });
  onTestFinished(() => live.close());

  const machine = {
    ...files,
    get live() {
      return live;
    },
    async restart(meanwhile?: () => unknown) {
      await live.close();
      await meanwhile?.();
      live = await startLive(all, { after });
    },
    async hook(session: string, name: string, members: object = {}, pid?: number) {
      const headers = pid === undefined ? {} : { 'aep-parent': `${pid}@${processScope()}` };
      const body = { session_id: session, hook_event_name: name, cwd: shop, ...members };
      expect((await live.post('claude-code', body, { headers })).status).toBeLessThan(300);
    },
    async findId(session: string): Promise<number> {
      const { body } = await live.call<{ sessions: { session: string; sessionId: number }[] }>(
        'GET /api/sessions?withEmpty=true',
      );
      return body.sessions.find((each) => each.session === session)!.sessionId;
    },
    /** Reports a session that has ended, and returns its number. */
    async report(cwd = shop, session: string = randomUUID()): Promise<number> {
      await machine.hook(session, 'SessionStart', { cwd });
      await machine.hook(session, 'SessionEnd', { cwd });
      return await machine.findId(session);
    },
    async actions(sessionId: number, query = '') {
      const route = `GET /api/sessions/${sessionId}/actions${query}` as const;
      return (await live.call<{ canEnd: boolean; folder: string | null }>(route)).body;
    },
    /** Starts the stand-in, as `aep new` and `aep resume` do. */
    async start(options: { folder?: string; session?: string; continues?: number } = {}) {
      const agent = (await loadStartableAgents()).find(({ name }) => name === 'claude-code')!;
      const socket = await startAgent(data, agent, { folder: shop, env: process.env, ...options });
      return { socket, startup: agent.startup };
    },
  };
  return machine;
}
