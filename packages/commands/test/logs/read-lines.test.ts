import { writeFileSync } from 'node:fs';

import { buildWire, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { mergeByTime, readLines } from '../../src/logs/index.js';

const at = (id: string, second: string, more: Readonly<Record<string, unknown>> = {}): string =>
  `${buildWire({ id, time: `2026-01-01T00:00:${second}Z`, ...more }).json}\n`;
const foreign = { type: 'control.cancel', seq: undefined, data: undefined };

const readLogs = (logs: readonly string[][], signal?: AbortSignal) =>
  mergeByTime(logs.map((files) => readLines(files, { signal })));

describe('readLines', () => {
  it('readLines merges logs by time, keeps the order within a log, and puts positioned Events first at the same time', async () => {
    await using dir = await tempDir();
    const [agent, operator] = [dir.file('a.jsonl'), dir.file('o.jsonl')];
    writeFileSync(agent, at('a1', '01') + at('a3', '03') + at('a2', '02') + at('a4', '60'));
    writeFileSync(
      operator,
      `${at('o1', '01', foreign)}x\n${at('o2', '03.5', foreign)}${at('o3', '59', foreign).trimEnd()}`,
    );
    const found = await Array.fromAsync(readLogs([[operator], [agent]]), (line) =>
      line.type === 'event' ? line.event.id : `${line.type} ${String(line.line)}`,
    );
    // A leap second counts as the one before it.
    expect(found).toEqual(['a1', 'o1', 'invalid 2', 'a3', 'a2', 'o2', 'a4', 'o3']);
  });

  it('readLines reads the files of a log in order, counts lines of unknown versions, and reports an incomplete line', async () => {
    await using dir = await tempDir();
    const files = [dir.file('s.jsonl.1'), dir.file('s.jsonl')];
    writeFileSync(
      files[0] ?? '',
      `${at('one', '01')}{"aep":"2.0"}\n{"aep":"2.0"}\n{"aep":"2.0"}\n\n{"aep":"3.0"}\n${at('two', '02').slice(0, 40)}`,
    );
    writeFileSync(files[1] ?? '', `\uFEFF${at('three', '03')}`);
    expect(await Array.fromAsync(readLogs([files]))).toMatchObject([
      { type: 'event', line: 1, event: { id: 'one' } },
      { type: 'invalid', line: 2 },
      { type: 'blank', line: 5 },
      { type: 'invalid', line: 6 },
      { type: 'invalid', line: 7 },
      { type: 'skipped', line: 8, count: 2 },
      { type: 'note', line: 1 },
      { type: 'event', line: 1, event: { id: 'three' } },
    ]);
    await expect(Array.fromAsync(readLogs([[dir.path]]))).rejects.toMatchObject({
      code: 'unreadable',
    });
  });
});

it('readLines ends when it is aborted, even in an endless line or without input', async () => {
  needs('sh');
  const stop = new AbortController();
  const reading = Array.fromAsync(readLogs([['/dev/zero']], stop.signal));
  setImmediate(() => {
    stop.abort();
  });
  expect(await reading).toEqual([]);
  expect(await Array.fromAsync(readLogs([['/dev/zero'], ['/dev/zero']], stop.signal))).toEqual([]);
});

it('readLines continues after a line that is too long or not UTF-8', async () => {
  await using dir = await tempDir();
  writeFileSync(dir.file('log'), `${'x'.repeat(1001)}\n"\xff"\n${at('good', '01')}`, 'latin1');
  expect(await Array.fromAsync(readLines([dir.file('log')], { maxLineBytes: 1000 }))).toMatchObject(
    [{ code: 'line-too-long' }, { code: 'invalid-utf8' }, { type: 'event', line: 3 }],
  );
});
