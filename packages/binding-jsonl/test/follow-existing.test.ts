import { appendFileSync, renameSync, writeFileSync } from 'node:fs';

import { buildSession, tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { type FollowItem, followJsonl, type JsonlPosition } from '../src/follow.js';
import { ids, others } from './support.js';

const events = buildSession(6);
const names = events.map(({ event }) => event.id);
const lines = (from: number, to: number): string =>
  events
    .slice(from, to)
    .map(({ json }) => `${json}\n`)
    .join('');

async function look(
  path: string,
  from?: JsonlPosition,
): Promise<{ items: FollowItem[]; position: JsonlPosition | undefined }> {
  const follower = followJsonl(path, {
    live: false,
    watch: false,
    ...(from === undefined ? {} : { from }),
  });
  const items = await Array.fromAsync(follower);
  return { items, position: follower.position() };
}

describe('followJsonl with live: false', () => {
  it('follower ends after the existing lines, and the next one continues there after rotations', async () => {
    await using dir = await tempDir();
    const path = dir.file('a.jsonl');
    const none = await look(path);
    expect([others(none.items), none.position]).toEqual([['missing'], undefined]);
    writeFileSync(path, lines(0, 2) + events[2]!.json.slice(0, 9));
    const first = await look(path);
    expect(ids(first.items)).toEqual(names.slice(0, 2));
    expect(ids((await look(path, first.position)).items)).toEqual([]);
    appendFileSync(path, `${events[2]!.json.slice(9)}\n`);
    renameSync(path, `${path}.1`);
    writeFileSync(path, lines(3, 4));
    renameSync(path, `${path}.2`);
    writeFileSync(path, lines(4, 5));
    const second = await look(path, first.position);
    expect(ids(second.items)).toEqual(names.slice(2, 5));
    // A writer that looked up the path before the rotation.
    appendFileSync(`${path}.2`, lines(5, 6));
    const third = await look(path, second.position);
    expect(ids(third.items)).toEqual(names.slice(5));
    expect(ids((await look(path, third.position)).items)).toEqual([]);
  });

  it.each([
    ['still at the path', false],
    ['rotated too', true],
  ])('follower that stops at a late line keeps its place in a file that is %s', async (...row) => {
    const [, isRotated] = row;
    await using dir = await tempDir();
    const path = dir.file('a.jsonl');
    writeFileSync(path, lines(0, 1));
    const first = await look(path);
    renameSync(path, `${path}.1`);
    writeFileSync(path, lines(1, 2));
    const second = await look(path, first.position);
    appendFileSync(`${path}.1`, lines(2, 3));
    appendFileSync(path, lines(3, 4));
    if (isRotated) renameSync(path, `${path}.2`);

    const follower = followJsonl(path, { from: second.position!, live: false, watch: false });
    for await (const item of follower) if (item.type === 'event') break;
    expect(ids((await look(path, follower.position())).items)).toEqual(names.slice(3, 4));
  });
});
