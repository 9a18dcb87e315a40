import { once } from 'node:events';
import { cpSync, readdirSync, utimesSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { createTestHost } from '@aepkit/commands/testing';
import { tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { expect, it } from 'vitest';

import { importHistory, resultLines } from '../../../src/history/import-history.js';
import { aepIn, createContext, startMonitor } from '../../support.js';

const STOPPED = {
  state: 'stopped',
  startedAt: 0,
  endedAt: 1,
  files: 3,
  filesDone: 1,
  bytes: 9,
  bytesDone: 3,
  remainingMs: null,
  damagedFiles: [],
  leftOut: [{ reason: 'unreadable', count: 1, example: '/past/\u001b.jsonl' }],
  eventsWithText: 0,
  error: null,
  sessions: 1,
  turns: 1,
  calls: 0,
  answers: 1,
  inputTokens: 1,
  outputTokens: 1,
  events: 3,
  unknownLines: 0,
  unknownVersions: [],
} as const;

it('import --from says what it will store, imports past sessions once, adds text later, and prune counts their age from the import', async () => {
  await using home = await tempDir();
  cpSync(
    fileURLToPath(
      new URL(
        'recordings/claude-code/transcripts',
        import.meta.resolve('@aepkit/adapters/package.json'),
      ),
    ),
    home.file('.claude/projects'),
    { recursive: true },
  );
  // The agent has not written them for an hour.
  const time = Date.now() / 1000 - 3600;
  for (const entry of readdirSync(home.file('.claude'), {
    recursive: true,
    withFileTypes: true,
  })) {
    utimesSync(join(entry.parentPath, entry.name), time, time);
  }
  const aep = aepIn(home.path);
  await using monitor = await startMonitor(aep, { data: home.file('data'), 'keep-days': 1 });
  const env = { AEP_URL: monitor.url, AEP_DATA: home.file('data') };
  const runImport = (...flags: string[]) =>
    aep.run(['history', 'import', '--from', 'claude-code', ...flags], { env });
  const found = await runImport('--dry-run');
  expect([found.code, found.stdout, lines(found.stderr)]).toEqual([
    0,
    '',
    [
      expect.stringMatching(/^claude-code: 5 files since .*, 27 KB; 5 new or changed$/),
      expect.stringMatching(/^Stores names, .* no prompts and no output\. .* --capture$/),
      expect.stringContaining('keep-importing'),
    ],
  ]);
  expect((await runImport('--project', '/home/dev/other')).stdout).toBe('Nothing new.\n');
  const result = await runImport('--since', '1d');
  expect([result.code, lines(result.stdout)]).toEqual([
    0,
    [
      'Imported 4 sessions with 7 turns, 6 tool calls and 114,240 tokens.',
      expect.stringMatching(/^Left out 1 line: damaged\. See .*0a\.jsonl$/),
      expect.stringMatching(/^Left out 4 answers: copied from another session/),
      '1 line was not understood, written by claude-code 2.1.150. A newer version of aepkit may know them.',
    ],
  ]);
  expect(JSON.parse((await runImport('--json')).stdout)).toMatchObject({
    state: 'done',
    events: 0,
  });
  expect((await runImport('--capture')).stdout).toMatch(/^Added text to \d+ steps/);
  expect((await aep.run(['show', 'a000'], { env })).stdout).toMatch(
    /4 tool calls, 1 failed, \$0\.11\n {2}> Fix the price of the red shoes\n/,
  );
  expect(
    (await aep.run(['history', 'import', '--from', 'claude-code', 'file'], { env })).code,
  ).toBe(2);
  expect(await aep.run(['history', 'prune'], { env })).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^Deleted 0 sessions/) as string,
  });
});

it('import --from draws a progress bar in a terminal, and removes it before the result', async () => {
  await using home = await tempDir();
  const states = [
    { state: 'running', bytes: 0, bytesDone: 0, sessions: 0, turns: 0 },
    { state: 'running', remainingMs: 90_000 },
    { state: 'done', leftOut: [] },
  ];
  const answers = [
    { agents: [{ agent: 'codex', files: 0 }] },
    { import: null },
    ...states.map((state) => ({ import: { ...STOPPED, ...state } })),
  ];
  await using server = createServer((_request, response) =>
    response.end(JSON.stringify(answers.shift())),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const host = createTestHost({ env: { HOME: home.path }, terminal: true });
  await importHistory(createContext(host), {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  });
  expect(host.written.stderr.split('\r\u001b[K').slice(1)).toEqual([
    '░░░░░░░░░░ 0%  0 sessions',
    '███░░░░░░░ 33%  1 session, about 1m 30s left',
    '',
  ]);
  expect(host.written.stdout).toBe('Imported 1 session with 1 turn, 0 tool calls and 2 tokens.\n');
});

it('import --from says what was left out', () => {
  expect(resultLines(STOPPED)).toEqual([
    'Imported 1 session with 1 turn, 0 tool calls and 2 tokens.',
    'Stopped early. Run the command again to continue.',
    String.raw`Left out 1 file: not readable. See the monitor's log. See /past/\x1b.jsonl`,
  ]);
});
