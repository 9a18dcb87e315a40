import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { stopServer } from '@aepkit/history/storage/running-server';
import { launch, reservePort, tempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { aepIn, DATA, SETTINGS, startMonitor } from '../support.js';

it(
  'aep setup connects agents, saves the answers, and starts the monitor in the background',
  { timeout: 180_000 },
  async () => {
    needs('sh');
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const port = await reservePort();
    await mkdir(home.file('.codex'));
    await mkdir(home.file('.gemini'));
    const env = { AEP_PORT: String(port), PATH: '' };
    // Codex after a look at the change but without MCP, not Gemini CLI, readable text after a
    // slip, with the agents, and with aep on the PATH.
    const { code, stdout, stderr } = await aep.run(['setup'], {
      input: 's\ny\nn\nn\nx\n\ny\ny\n',
      env,
    });
    try {
      expect([code, stderr]).toEqual([0, '']);
      expect(stdout).toContain('+  "hooks": {');
      expect(stdout).toContain('start codex and enter /hooks');
      expect(stdout).not.toContain('Claude Code');
      expect(stdout).toMatch(new RegExp(`http://127.0.0.1:${port}/\\S*#code=\\S+\\n$`));
      expect(await readFile(home.file(SETTINGS), 'utf8')).toBe(
        'capture = "redacted"\nautostart = true\n',
      );
      await expect(readFile(home.file('.gemini/settings.json'))).rejects.toThrow('ENOENT');
      // The installed copy of a clone has the files that commands load late.
      const installed = launch(home.file('.local/bin/aep'), {
        args: ['help', 'command-taken'],
        env: cleanEnv(home.path),
      });
      expect(await installed.exit).toMatchObject({ code: 0, stderr: '' });
      expect((await fetch(`http://127.0.0.1:${port}/assets/main.mjs`)).status).toBe(200);
      await mkdir(home.file('.claude/projects/shop'), { recursive: true });
      const prompt = {
        type: 'user',
        uuid: 'u',
        sessionId: 'past',
        promptId: 'p',
        timestamp: new Date(Date.now() - 86_400_000).toISOString(),
        message: { role: 'user', content: 'Hello' },
      };
      const reply = {
        ...prompt,
        type: 'assistant',
        uuid: 'a',
        requestId: 'r',
        message: {
          id: 'm',
          role: 'assistant',
          content: [{ type: 'text', text: 'Hi' }],
          stop_reason: 'end_turn',
        },
      };
      await writeFile(
        home.file('.claude/projects/shop/past.jsonl'),
        `${JSON.stringify(prompt)}\n${JSON.stringify(reply)}\n`,
      );
      // The default answers, and no port: the command finds the monitor that runs.
      expect(
        (await aep.run(['setup'], { input: '\n'.repeat(10), env: { PATH: '' } })).stdout,
      ).toContain('Imported 1 session');
      // Another start finds the one that runs.
      expect(await aep.run(['monitor'], { env })).toMatchObject({
        code: 0,
        stderr: expect.stringContaining('aepkit is already running') as string,
      });
      expect(await aep.run(['monitor', '--port', env.AEP_PORT, '--buffer', '5'])).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/cannot apply --buffer: .* aep monitor stop/),
      });
    } finally {
      await stopServer(home.file(DATA));
    }
  },
);

it(
  'aep setup keeps the chosen --hold when it renews hooks, and aep doctor names it',
  { timeout: 60_000 },
  async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const env = { PATH: '', AEP_PORT: String(await reservePort()) };
    await aep.run(['agents', 'connect', 'codex', '--hold', '45', '--events', 'PermissionRequest'], {
      env,
    });
    expect((await aep.run(['doctor'], { env })).stdout).toContain(
      'aep agents connect codex --hold 45',
    );
    await aep.run(['setup'], { input: 'y\n', env });
    const hooks = await readFile(home.file('.codex/hooks.json'), 'utf8');
    expect(hooks).toContain('SessionStart');
    expect(hooks).toContain('codex --hold 45');
  },
);

it(
  'after a stopped import, aep setup ends with 0, and aep history import with 130',
  { timeout: 60_000 },
  async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const monitor = await startMonitor(aep);
    // A real import could end before Ctrl-C arrives. This server answers as the monitor does
    // after it.
    const stopped = {
      state: 'stopped',
      sessions: 0,
      turns: 0,
      calls: 0,
      damagedFiles: [],
      unknownLines: 0,
      events: 0,
      eventsWithText: 0,
      leftOut: [],
    };
    const answer = {
      agents: [{ agent: 'codex', files: 1, newFiles: 1, since: null }],
      import: stopped,
    };
    await using server = createServer((_, response) =>
      response.setHeader('content-type', 'application/json').end(JSON.stringify(answer)),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const env = { AEP_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, PATH: '' };
    const stdout = expect.stringMatching(/Stopped early.*\naepkit is running/) as string;
    expect(await aep.run(['setup'], { input: '\n\nn\n\n', env })).toMatchObject({
      code: 0,
      stdout,
    });
    expect(await aep.run(['history', 'import', '--from', 'all'], { env })).toMatchObject({
      code: 130,
    });
    await monitor.process.stop();
  },
);
