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
  it('README starts with three programs that work', async () => {
    for (const name of ['reader', 'writer', 'follow']) {
      const text = read(`./example-${name}.ts`)
        .replace(/'\.\.\/src\/(\w+)\.js'/, "'@aepkit/binding-jsonl'")
        .trim();
      expect(readme).toContain(text);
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
});
