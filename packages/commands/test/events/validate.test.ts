import { writeFile } from 'node:fs/promises';

import { buildEvent, buildSession, buildWire, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { describe, expect, it } from 'vitest';

import { aepIn } from '../support.js';

describe('validate', () => {
  it('validate prints line, code and path of each error, and ends with exit code 1', async () => {
    await using home = await tempDir();
    const first = buildWire({ seq: 1 }).json;
    const file = [
      first,
      '{"aep":"0.1"',
      buildWire({ seq: 2, data: { tool: {} } }).json,
      buildWire({ seq: 3, type: 'tool.bogus' }).json,
      JSON.stringify(buildEvent({ seq: 4, session: '' })),
      buildWire({ seq: 1 }).json,
      '{"aep":"0.1","aep":"0.1"}',
    ].join('\n');
    await writeFile(home.file('log.jsonl'), file);
    const aep = aepIn(home.path);
    const { code, stdout } = await aep.run(['validate', home.file('log.jsonl'), '--json']);
    const found = lines(stdout).map(
      (line) => JSON.parse(line) as { line: number; severity: string; code: string; path: string },
    );
    expect(code).toBe(1);
    expect([
      ...new Set(found.filter(({ severity }) => severity === 'error').map(({ line }) => line)),
    ]).toEqual([2, 3, 4, 5, 6, 7]);
    expect(found.find(({ line }) => line === 3)?.path).toBe('$.data.tool.name');
    const text = await aep.run(['validate', home.file('log.jsonl')]);
    expect(lines(text.stdout)[0]).toMatch(/log\.jsonl:2: error: invalid-json at \$: (?!\$)/);
    expect(text.stderr).toMatch(/^\d+ Events, \d+ errors, \d+ warnings\n$/);
  });

  it('validate accepts valid Events from standard input', async () => {
    await using home = await tempDir();
    const { code, stdout, stderr } = await aepIn(home.path).run(['validate', '-'], {
      input: `${buildWire({ seq: 1 }).json}\n`,
    });
    expect([code, stdout, stderr]).toEqual([0, '', '1 Event, 0 errors, 0 warnings\n']);
  });
});

describe('aep validate', () => {
  it('validate reports a byte-order mark in the middle of a file as an error', async () => {
    await using home = await tempDir();
    const [first, second] = buildSession(2, { session: 's' });
    const file = home.file('glued.jsonl');
    await writeFile(file, `${first?.json ?? ''}\n\uFEFF${second?.json ?? ''}\n`);
    const { code, stdout } = await aepIn(home.path).run(['validate', file]);
    expect([code, stdout]).toEqual([1, expect.stringContaining(':2: error: byte-order-mark')]);
    await writeFile(file, `\uFEFF${first?.json ?? ''}\n${second?.json ?? ''}\n`);
    const marked = await aepIn(home.path).run(['validate', file]);
    expect([marked.code, marked.stdout, marked.stderr]).toEqual([
      0,
      expect.stringContaining(':1: warning: byte-order-mark'),
      expect.stringContaining('2 Events'),
    ]);
  });
});
