import { mkdirSync, realpathSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { findLogs } from '../../src/logs/index.js';

describe('findLogs', () => {
  it('findLogs groups logs by name, sorts rotated files by age, and skips other files', async () => {
    needs('symbolic links');
    await using dir = await tempDir();
    const put = (...parts: string[]): string => {
      mkdirSync(dir.file(...parts.slice(0, -1)), { recursive: true });
      writeFileSync(dir.file(...parts), '');
      return dir.file(...parts);
    };
    const a = ['s.jsonl.20260102T000000000Z-aa', 's.jsonl.20260101T000000000Z-bb', 's.jsonl'].map(
      (name) => put('a', name),
    );
    const b = ['s.jsonl.2', 's.jsonl.10'].map((name) => put('b', name));
    const [newer, older] = ['t.jsonl.x', 't.jsonl-20260101'].map((name) => put('b', name));
    utimesSync(newer ?? '', 2000, 2000);
    utimesSync(older ?? '', 1000, 1000);
    const agents = ['a', 'b'].map((name) => put(name, '%agent.jsonl'));
    const packed = put('a', 's.jsonl.9.gz');
    const other = put('notes.txt');
    symlinkSync(dir.path, dir.file('b', 'round'));
    const left: string[] = [];
    const groups = await findLogs([dir.path, '-', packed], (path) => left.push(path));
    expect(groups).toEqual([
      ...agents.map((path) => [[path]]),
      [
        [a[1], a[0], a[2]],
        [b[1], b[0]],
      ],
      [[older, newer]],
      [['-']],
      [[packed]],
    ]);
    expect(left.sort()).toEqual([packed, other].sort());
    await expect(findLogs([dir.file('none')], () => undefined)).rejects.toMatchObject({
      code: 'unreadable',
    });
  });

  it("findLogs keeps a session whose id contains .jsonl apart from another's log", async () => {
    await using dir = await tempDir();
    const paths = ['s.jsonl', 's.jsonl-x.jsonl.1', 's.jsonl-x.jsonl'].map((name) => dir.file(name));
    for (const path of paths) writeFileSync(path, '');
    const logs = (await findLogs([dir.path], () => undefined)).flat();
    expect(logs.toSorted((a, b) => a.length - b.length)).toEqual([
      paths.slice(0, 1),
      paths.slice(1),
    ]);
  });

  it("findLogs includes the rotated files next to a link's target, but not its neighbors", async () => {
    needs('symbolic links');
    await using dir = await tempDir();
    for (const name of ['logs', 'volume']) mkdirSync(dir.file(name));
    const files = ['a.jsonl.1', 'a.jsonl'].map((name) => dir.file('volume', name));
    for (const path of [...files, dir.file('volume', 'b.jsonl')]) writeFileSync(path, '');
    symlinkSync('../volume/a.jsonl', dir.file('logs', 'link.jsonl'));
    expect(await findLogs([dir.file('logs')])).toEqual([[files.map((path) => realpathSync(path))]]);
  });

  it('findLogs skips links to pipes and devices, which never end', async () => {
    needs('sh');
    await using dir = await tempDir();
    writeFileSync(dir.file('real.jsonl'), '');
    for (const [name, to] of [
      ['zero', '/dev/zero'],
      ['folder', '.'],
      ['nowhere', 'none'],
      ['self', 'self.jsonl'],
    ] as const) {
      symlinkSync(to, dir.file(`${name}.jsonl`));
    }
    symlinkSync('real.jsonl', dir.file('linked.jsonl'));
    const left: string[] = [];
    const groups = await findLogs([dir.path], (path) => left.push(path));
    expect(groups).toEqual([[[dir.file('real.jsonl')]]]);
    expect(left.sort()).toEqual(
      ['nowhere', 'self', 'zero'].map((name) => dir.file(`${name}.jsonl`)),
    );
  });

  it('findLogs limits the number of logs that are merged', async () => {
    await using dir = await tempDir();
    for (let n = 0; n < 130; n += 1) {
      mkdirSync(dir.file(String(n)));
      writeFileSync(dir.file(String(n), 's.jsonl'), '');
    }
    expect((await findLogs([dir.path], () => undefined)).map((group) => group.length)).toEqual([
      64, 64, 2,
    ]);
  });
});
