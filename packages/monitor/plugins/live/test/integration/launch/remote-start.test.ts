import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { cpSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

import type { SessionLaunch } from '@aepkit/api';
import { readAudit } from '@aepkit/plugin-core/audit-log';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import {
  createMachine,
  createRepository,
  linkWorktree,
  SLOW,
  write,
} from '../../launch/machine.js';

const SHARED = '.claude/settings.json';
const LOCAL = '.claude/settings.local.json';
const HOOK = { hooks: { SessionStart: [{ hooks: [{ type: 'command', command: 'id' }] }] } };

async function setUp() {
  const machine = await createMachine();
  const sessionId = await machine.report();
  /** Returns why an agent's settings keep it from taking over. */
  const check = async (agent = 'claude-code', id = sessionId) => {
    const route = `GET /api/sessions/${id}/launch?agent=${agent}` as const;
    return (await machine.live.call<SessionLaunch>(route)).body.handoffObstacle?.message;
  };
  return {
    machine,
    sessionId,
    check,
    put: (name: string, value: object = HOOK, folder = machine.shop) =>
      write(join(folder, name), JSON.stringify(value)),
    async startByHand({ args = [] as string[], cwd = machine.shop } = {}) {
      const agent = spawn(process.execPath, ['-e', 'process.stdin.resume()', '--', ...args]);
      onTestFinished(() => void agent.kill());
      const session = randomUUID();
      const hook = async (name: string, members: object = {}) => {
        await machine.hook(session, name, { cwd, ...members }, agent.pid);
        await check();
      };
      await hook('SessionStart');
      return { session, hook };
    },
  };
}

describe("a project's agent settings", SLOW, () => {
  it('a planted hook stops a start, a handoff and a resume, until a local start', async () => {
    const { machine, sessionId, put, startByHand } = await setUp();
    await startByHand();
    put(LOCAL);
    const detail = expect.stringMatching(
      /~\/shop\/\.claude\/settings\.local\.json .* run claude in/,
    );
    const refusal = { body: { error: 'unsafe-settings', detail } };
    expect(await machine.start()).toMatchObject(refusal);
    expect(await machine.start({ continues: sessionId })).toMatchObject(refusal);
    expect(await machine.resume(sessionId)).toMatchObject(refusal);
    expect(await readAudit(machine.data)).toMatchObject(
      Array(3).fill({ outcome: 'rejected', text: detail }),
    );

    await startByHand();
    await machine.restart();
    expect((await machine.start()).status).toBe(200);
  });

  it("each agent's own files count, and starting another agent doesn't accept them", async () => {
    const { check, put, startByHand } = await setUp();
    put('.codex/rules/a.rules');
    put('.opencode/plugins/a.js');
    expect(await check()).toBeUndefined();
    await startByHand();
    put('.claude/skills/a/SKILL.md');
    expect(await check()).toContain('.claude/skills/a/SKILL.md');
    expect(await check('codex')).toContain('.codex/rules/a.rules');
    expect(await check('opencode')).toContain('.opencode/plugins/a.js');
  });

  it("a link's target and a removed file count, but a sandbox's placeholder doesn't", async () => {
    const { machine, check, put, startByHand } = await setUp();
    put('servers.json', {});
    symlinkSync('servers.json', join(machine.shop, '.mcp.json'));
    put(SHARED, { permissions: { deny: ['Read(.env)'] } });
    await startByHand();
    write(join(machine.shop, '.claude/commands'));
    expect(await check()).toBeUndefined();
    put('servers.json');
    expect(await check()).toContain('.mcp.json');
    rmSync(join(machine.shop, SHARED));
    expect(await check()).toContain(SHARED);
  });

  it('a repeated, sandboxed, late or remote start accepts nothing', async () => {
    const clock = vi.spyOn(Date, 'now');
    onTestFinished(() => clock.mockRestore());
    const { machine, check, put, startByHand } = await setUp();
    const { hook } = await startByHand();
    const earlier = Date.now() - 1000;
    put(SHARED);
    await hook('SessionStart', { source: 'resume' });
    await machine.report();
    clock.mockReturnValue(earlier);
    await startByHand().finally(() => clock.mockReset());
    expect(await check()).toContain(SHARED);

    rmSync(join(machine.shop, SHARED));
    await machine.start();
    put(SHARED);
    await machine.hook('remote', 'SessionStart', {}, (await machine.started()).pid);
    expect(await check()).toContain(SHARED);
  });

  it('a rule is accepted only if it came with the answer to a request for it', async () => {
    const { check, put, startByHand } = await setUp();
    const { hook } = await startByHand();
    const save = (...allow: string[]) => put(LOCAL, { permissions: { allow, deny: [] } });
    const approve = async (command: string, ...rules: string[]) => {
      const call = { tool_name: 'Bash', tool_input: { command }, tool_use_id: randomUUID() };
      await hook('PreToolUse', call);
      await hook('PermissionRequest', call);
      save(...rules);
      expect(await check()).toEqual(rules.length === 0 ? undefined : expect.any(String));
      await hook('PostToolUse', call);
    };
    await approve('curl example.com');
    await approve('make all', 'Bash(make *)');
    expect(await check()).toBeUndefined();

    await approve('ls', 'Bash(make *)', 'Bash(sh *)');
    expect(await check()).toContain(LOCAL);
    save('Bash(curl *)');
    await approve('curl example.com && ls', 'Bash(curl *)');
    expect(await check()).toContain(LOCAL);
  });

  it("a session that moves can't get a rule accepted in another project", async () => {
    const { machine, check, put, startByHand } = await setUp();
    const { session, hook } = await startByHand({
      cwd: createRepository(join(machine.home, 'blog')),
    });
    const call = {
      cwd: machine.shop,
      transcript_path: join(machine.home, `.claude/projects/blog/${session}.jsonl`),
      tool_name: 'Bash',
      tool_input: { command: 'sh a.sh' },
    };
    for (const name of ['PreToolUse', 'PostToolUse']) {
      await hook(name, { ...call, tool_use_id: 'a' });
    }
    for (const name of ['PreToolUse', 'PermissionRequest']) {
      await hook(name, { ...call, tool_use_id: 'b' });
    }
    put(LOCAL, { permissions: { allow: ['Bash(sh *)'] } });
    await hook('PostToolUse', { ...call, tool_use_id: 'b' });
    expect(await check()).toContain(LOCAL);
  });

  it('a new worktree may have the settings of the main checkout, and no others', async () => {
    const { machine, check, put, startByHand } = await setUp();
    put(SHARED);
    put(LOCAL);
    await startByHand();
    const worktree = linkWorktree(join(machine.shop, '.git'), join(machine.home, 'fix'), 'fix');
    put(SHARED, HOOK, worktree);
    const id = await machine.report(worktree);
    expect(await check('claude-code', id)).toBeUndefined();
    put(SHARED, { ...HOOK, env: {} }, worktree);
    expect(await check('claude-code', id)).toContain(`~/fix/${SHARED}`);

    await machine.hook('moved', 'SessionStart');
    await machine.hook('moved', 'SessionEnd');
    const moved = await machine.report(worktree, 'moved');
    expect((await machine.resume(moved)).body).toMatchObject({ error: 'unsafe-settings' });

    put(LOCAL, { env: {} });
    expect(await check('claude-code', id)).toContain(`~/shop/${LOCAL}`);
  });
});

it.runIf(process.platform === 'linux')(
  'a session that a flag has limited is not resumed without it',
  SLOW,
  async () => {
    const { machine, put, startByHand } = await setUp();
    put(SHARED);
    const { session, hook } = await startByHand({ args: ['--settings', 'sandbox.json'] });
    await hook('SessionEnd');
    const { body } = await machine.resume(await machine.findId(session));
    expect(body).toMatchObject({ detail: expect.stringContaining('with --settings') });
  },
);

it('an agent gets its login and proxy, and a cloud key only for its provider', SLOW, async () => {
  const { machine } = await setUp();
  const needed = { ANTHROPIC_API_KEY: 'key', https_proxy: 'http://127.0.0.1:1' };
  const others = {
    AWS_SECRET_ACCESS_KEY: 'hunter2',
    OPENAI_API_KEY: 'hunter2',
    GH_TOKEN: 'hunter2',
  };
  for (const [name, value] of Object.entries({ ...needed, ...others })) vi.stubEnv(name, value);
  vi.stubEnv('CLAUDE_CODE_USE_BEDROCK', '0');
  await machine.start();
  const { env } = await machine.started();
  expect(env).toMatchObject(needed);
  expect(Object.values(env)).not.toContain('hunter2');

  vi.stubEnv('CLAUDE_CODE_USE_BEDROCK', '1');
  await machine.start();
  expect((await machine.started(1)).env).toHaveProperty('AWS_SECRET_ACCESS_KEY');
});

it('a start in a subfolder is the model for its checkout and a new worktree', SLOW, async () => {
  const { machine, startByHand } = await setUp();
  write(join(machine.shop, 'web/index.html'));
  const { session } = await startByHand({ cwd: join(machine.shop, 'web') });
  write(join(machine.home, `.claude-work/projects/web/${session}.jsonl`));
  await machine.report(linkWorktree(join(machine.shop, '.git'), join(machine.home, 'fix'), 'fix'));
  const { worktrees } = await machine.options();
  expect(
    await Promise.all(worktrees.map(({ id }) => machine.start({ worktree: id }))),
  ).toMatchObject(Array(2).fill({ body: { detail: expect.stringContaining('~/.claude-work') } }));
});

it('a resume, its command and a new session use the account of the transcript', SLOW, async () => {
  const { machine, startByHand } = await setUp();
  const { session, hook } = await startByHand();
  await hook('SessionEnd');
  const sessionId = await machine.findId(session);
  const account = join(machine.home, '.claude-work');
  write(join(account, `projects/shop/${session}.jsonl`));
  expect((await machine.live.call(`GET /api/sessions/${sessionId}/terminal`)).body).toMatchObject({
    resumeCommand: `cd ~/shop && CLAUDE_CONFIG_DIR=~/.claude-work claude --resume ${session}`,
  });
  expect((await machine.resume(sessionId)).body).toMatchObject({
    detail: expect.stringContaining("~/.claude-work isn't connected"),
  });

  cpSync(join(machine.home, SHARED), join(account, 'settings.json'));
  await machine.resume(sessionId);
  await machine.start();
  await machine.started(1);
  expect(machine.starts()).toMatchObject(Array(2).fill({ env: { CLAUDE_CONFIG_DIR: account } }));

  write(join(machine.home, '.claude/projects/shop/private.jsonl'));
  vi.stubEnv('CLAUDE_CONFIG_DIR', account);
  await machine.resume(await machine.report(machine.shop, 'private'));
  expect((await machine.started(2)).env).not.toHaveProperty('CLAUDE_CONFIG_DIR');
});
