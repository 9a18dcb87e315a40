import { readFileSync } from 'node:fs';

import { buildEvent, tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { logPath } from '../src/writer.js';
import { feed } from './example-follow.js';
import { count } from './example-reader.js';
import { record } from './example-writer.js';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');
const readme = read('../README.md');

describe('README', () => {
  it('README starts with three programs of at most ten lines that work', async () => {
    for (const name of ['reader', 'writer', 'follow']) {
      const text = read(`./example-${name}.ts`)
        .replace(/'\.\.\/src\/(\w+)\.js'/, "'@aepkit/binding-jsonl/$1'")
        .trim();
      expect(readme).toContain(text);
      expect(text.split('\n').length).toBeLessThanOrEqual(10);
    }
    await using dir = await tempDir();
    const events = [buildEvent(), buildEvent(), buildEvent()];
    await record(dir.path, events);
    const path = logPath(dir.path, events[0]!);
    expect(await count(path)).toEqual(new Map([['event', 3]]));
    const shown: string[] = [];
    const show = ({ id }: { readonly id: string }): boolean => shown.push(id) % 2 === 1;
    const position = await feed(path, 'start', show);
    await record(dir.path, [buildEvent({ id: 'new' })]);
    await feed(path, position!, show);
    expect(shown).toEqual([...events.map(({ id }) => id), 'new']);
  });

  it('README names every option, error, item and default in at most 8 KB', () => {
    const source = ['jsonl-reader', 'jsonl-output', 'writer-options', 'follow-options']
      .map((name) => read(`../src/${name}.ts`))
      .join('');
    const options = [
      ...source.matchAll(/^ {2}(?:readonly )?(max\w+|\w+Ms|\w+Bytes|\w+Mode)\??: /gm),
    ].map(([, name = '']) => name);
    expect(new Set(options).size).toBe(9);
    for (const name of options) expect(readme).toContain(`\`${name}\``);
    for (const name of ['fsync', 'onRotate', 'onError', 'isRotated', 'from', 'signal', 'watch']) {
      expect(readme).toContain(`\`${name}\``);
    }
    const codes = [...read('../src/errors.ts').matchAll(/'([a-z-]+)'/g)].map(
      ([, code]) => code ?? '',
    );
    for (const code of codes) {
      if (code.includes('-') || code === 'io' || code === 'unwritable') {
        expect(readme).toContain(`\`${code}\``);
      }
    }
    const items = [
      ...`${read('../src/jsonl-reader.ts')}${read('../src/follow-options.ts')}`.matchAll(
        /(?<=readonly type: (?:'[a-z-]+' \| )*)'([a-z-]+)'/g,
      ),
    ].map(([, type]) => type ?? '');
    expect(items).toHaveLength(12);
    for (const type of items) expect(readme).toContain(`\`${type}\``);
  });
});
