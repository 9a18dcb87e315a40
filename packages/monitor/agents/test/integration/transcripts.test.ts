import { mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { zstdCompressSync } from 'node:zlib';

import { transcript as cline } from '@aepkit/adapters/cline/transcript';
import { transcript as opencode } from '@aepkit/adapters/opencode/transcript';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';

import { PartialLine } from '../../src/transcript-lines.js';
import {
  findTranscripts,
  readTranscript,
  transcriptAt,
  transcriptLines,
} from '../../src/transcripts.js';

afterEach(() => {
  vi.unstubAllEnvs().restoreAllMocks();
});

async function linesOf(
  path: string,
  from?: number,
): Promise<{ readonly lines: readonly string[]; readonly end: number }> {
  const lines: string[] = [];
  let end = from ?? 0;
  for await (const part of readTranscript(path, from)) {
    lines.push(...part.lines);
    end = part.end;
  }
  return { lines, end };
}

it('finds the transcripts of an agent, oldest first, and follows no link out of its folder', async () => {
  needs('symbolic links');
  await using dir = await tempDir();
  const folder = dir.path;
  vi.stubEnv('CLAUDE_CONFIG_DIR', join(folder, 'claude'));
  const project = join(folder, 'claude/projects/-home-dev');
  mkdirSync(project, { recursive: true });
  writeFileSync(join(folder, 'secret.jsonl'), '{}\n');
  for (const [name, time] of [
    ['new', 2000],
    ['old', 1000],
  ] as const) {
    writeFileSync(join(project, `${name}.jsonl`), '{}\n');
    utimesSync(join(project, `${name}.jsonl`), time, time);
  }
  symlinkSync(join(folder, 'secret.jsonl'), join(project, 'link.jsonl'));
  symlinkSync(folder, join(folder, 'claude/projects/outside'));
  const found = await findTranscripts('claude-code');
  expect(found.map(({ path, bytes, modifiedAt }) => [path.slice(-9), bytes, modifiedAt])).toEqual([
    ['old.jsonl', 3, 1_000_000],
    ['new.jsonl', 3, 2_000_000],
  ]);
  expect(await transcriptAt('claude-code', join(project, 'old.jsonl'))).toEqual(found[0]);
  for (const path of [
    join(project, 'link.jsonl'),
    join(folder, 'secret.jsonl'),
    join(project, '../../../secret.jsonl'),
    join(project, 'missing.jsonl'),
  ]) {
    expect(await transcriptAt('claude-code', path)).toBeUndefined();
  }
  await expect(linesOf(join(project, 'link.jsonl'))).rejects.toThrow('ELOOP');
  vi.stubEnv('CLAUDE_CONFIG_DIR', join(folder, 'nowhere'));
  expect(await findTranscripts('claude-code')).toEqual([]);
});

it('leaves an unfinished last line for later, and continues after the last complete one', async () => {
  await using dir = await tempDir();
  const path = dir.file('a.jsonl');
  writeFileSync(path, '{"a":1}\n\n{"b":2}\n{"c":');
  const first = await linesOf(path);
  expect(first).toEqual({ lines: ['{"a":1}', '{"b":2}'], end: 17 });
  writeFileSync(path, '3}\n', { flag: 'a' });
  expect((await linesOf(path, first.end)).lines).toEqual(['{"c":3}']);
});

it('a compressed transcript is unpacked, and a damaged one is an error', async () => {
  await using dir = await tempDir();
  const path = dir.file('a.jsonl.zst');
  const lines = Array.from({ length: 5000 }, (_, index) => `{"a":${index}}`);
  writeFileSync(path, zstdCompressSync(`${lines.join('\n')}\n`));
  expect((await linesOf(path)).lines).toEqual(lines);
  writeFileSync(path, 'something else');
  await expect(linesOf(path)).rejects.toHaveProperty('errno');
});

it.each([
  ['cline', { name: 'SyntaxError' }],
  ['opencode', { code: 'ERR_SQLITE_ERROR' }],
])('a damaged transcript of %s counts as an unreadable file', async (agent, error) => {
  await using dir = await tempDir();
  const path = dir.file('a.json');
  writeFileSync(path, 'something else');
  await expect(
    transcriptLines({ agent, path, bytes: 14, modifiedAt: 0 }).next(),
  ).rejects.toMatchObject(error);
});

it('a session that is in two schemas of a database is found once, where it changed last', async () => {
  await using dir = await tempDir();
  vi.stubEnv('XDG_DATA_HOME', dir.path);
  mkdirSync(dir.file('opencode'));
  using database = new DatabaseSync(dir.file('opencode/opencode.db'));
  database.exec(`
    CREATE TABLE session (id, parent_id);
    CREATE TABLE message (session_id, time_updated, data);
    INSERT INTO session VALUES ('copied', NULL), ('continued', NULL);
    INSERT INTO message VALUES ('copied', 1, '{}'), ('continued', 2, '{}');
    CREATE TABLE session_v2 AS SELECT * FROM session;
    CREATE TABLE session_message AS SELECT * FROM message;
    INSERT INTO session_message VALUES ('continued', 3, '{}');`);
  expect(await findTranscripts('opencode')).toMatchObject([
    { session: 'copied', schema: 0 },
    { session: 'continued', schema: 1 },
  ]);
});

it('a session of JSON files with millions of values counts as unreadable, and is not parsed', async () => {
  await using dir = await tempDir();
  const path = dir.file('a.json');
  writeFileSync(path, `[${'{},'.repeat(4_100_000)}{}]`);
  await expect(
    transcriptLines({ agent: 'cline', path, bytes: 2, modifiedAt: 0 }).next(),
  ).rejects.toMatchObject({ code: 'too-many-values' });
});

it('long rows of a database are cut as long lines are', async () => {
  await using dir = await tempDir();
  const path = dir.file('a.db');
  using database = new DatabaseSync(path);
  const rows = [JSON.stringify(['a'.repeat(9e6), 'end']), `[${'1,'.repeat(4.3e6)}1]`];
  database.exec('CREATE TABLE rows (session, line)');
  for (const row of rows) database.prepare("INSERT INTO rows VALUES ('s', ?)").run(row);
  vi.spyOn(opencode, 'database', 'get').mockReturnValueOnce([
    { sessions: '', lines: 'SELECT line FROM rows WHERE session = ?' },
  ]);
  const file = { agent: 'opencode', path, session: 's', bytes: 2, modifiedAt: 0 };
  const [cut = '', tooLong] = (await Array.fromAsync(transcriptLines(file))).flatMap(
    ({ lines }) => lines,
  );
  expect([cut.length < 1e6, cut.slice(-9), tooLong]).toEqual([true, 'a","end"]', '']);
});

it('a bug in an adapter does not count as an unreadable file', async () => {
  await using dir = await tempDir();
  const path = dir.file('a.json');
  writeFileSync(path, '{}');
  const bug = new TypeError('a bug');
  vi.spyOn(cline, 'documentsToLines').mockImplementationOnce(() => {
    throw bug;
  });
  await expect(
    transcriptLines({ agent: 'cline', path, bytes: 2, modifiedAt: 0 }).next(),
  ).rejects.toBe(bug);
});

it('cuts long strings in long lines, and keeps everything else', async () => {
  await using dir = await tempDir();
  const path = dir.file('a.jsonl');
  const long = {
    id: 'x',
    image: 'A'.repeat(3_000_000),
    text: '\\"ä\u0001😀'.repeat(200_000),
    list: ['"', '\\', { end: true }],
  };
  writeFileSync(path, `{"a":1}\n${JSON.stringify(long)}\n{"b":2}\n`);
  const { lines } = await linesOf(path);
  const read = JSON.parse(lines[1] ?? '') as typeof long;
  expect([lines[0], lines[2], read.id, read.list]).toEqual(['{"a":1}', '{"b":2}', 'x', long.list]);
  for (const name of ['image', 'text'] as const) {
    const [start = '', end = '', ...others] = read[name].split('\n[output truncated]\n');
    expect([long[name].startsWith(start), long[name].endsWith(end), others]).toEqual([
      true,
      true,
      [],
    ]);
    expect(Math.min(start.length, end.length)).toBeGreaterThan(33_000);
  }
});

it('a long line stays JSON wherever it is split and cut', () => {
  const ends = fc.string({
    unit: fc.constantFrom('"', '\\', 'u', 'a', '\u0001', 'ä', '😀', '/'),
    minLength: 8,
  });
  const line = new PartialLine();
  const start = Buffer.from(`["${'x'.repeat(1_800_000)}","${'x'.repeat(499_990)}`);
  fc.assert(
    fc.property(ends, fc.integer({ min: 1, max: 7 }), (end, size) => {
      line.add(start);
      const rest = Buffer.from(JSON.stringify([end, end]).slice(2));
      for (let at = 0; at < rest.length; at += size) line.add(rest.subarray(at, at + size));
      const [, cut = '', whole] = JSON.parse(line.take()) as string[];
      expect([cut.endsWith(`x${end}`), whole]).toEqual([true, end]);
    }),
    { numRuns: 40 },
  );
});

it('a line that is too long even with cut strings is left out, and the next one is read', async () => {
  await using dir = await tempDir();
  writeFileSync(dir.file('a.jsonl'), `[${'1,'.repeat(4_300_000)}1]\n{}\n`);
  expect((await linesOf(dir.file('a.jsonl'))).lines).toEqual(['', '{}']);
});

it('allocates for the lines that a file has, not for the longest line allowed', async () => {
  await using dir = await tempDir();
  const path = dir.file('s.jsonl');
  // Many of these lines span two chunks.
  const text = `"${'x'.repeat(9000)}"\n`.repeat(100);
  writeFileSync(path, text);
  const allocate = vi.spyOn(Buffer, 'allocUnsafe');
  expect((await linesOf(path)).lines).toEqual(text.trimEnd().split('\n'));
  const bytes = allocate.mock.calls.reduce((sum, [size]) => sum + size, 0);
  expect(bytes).toBeGreaterThan(0);
  expect(bytes).toBeLessThan(text.length / 2);
});

it("a line that isn't UTF-8 is no longer JSON, and costs no other line", async () => {
  await using dir = await tempDir();
  writeFileSync(dir.file('a.jsonl'), '"caf\xe9"\n"caf\xc3\xa9"\n', 'latin1');
  expect((await linesOf(dir.file('a.jsonl'))).lines).toEqual(['\ufffd', '"café"']);
});
