import { homedir } from 'node:os';

import type { WireEvent } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import { withDatabase } from '../../src/database.js';
import type { History, SearchQuery } from '../../src/index.js';
import { readState } from '../../src/schema.js';
import { at, testStore } from '../support.js';

const HOUR = 3_600_000;
const START = Date.parse('2026-03-01T10:00:00Z');
const time = (hours: number): string => new Date(START + hours * HOUR).toISOString();

function prompt(seq: number, text: string, overrides: object = {}): WireEvent {
  return at(seq, { type: 'run.started', run: `r${seq}`, data: { prompt: text }, ...overrides });
}

/** Reads all pages. */
async function found(history: History, query: SearchQuery): Promise<string[]> {
  await history.caughtUp();
  const ids: string[] = [];
  let before: number | undefined;
  do {
    const page = await history.search({ ...query, ...(before === undefined ? {} : { before }) });
    ids.push(...page.hits.map(({ stored }) => stored.event.id));
    before = page.next;
  } while (before !== undefined);
  return ids;
}

describe('search', () => {
  it('the index follows a commit even if nobody waits for it', async () => {
    await using store = await testStore();
    const countHits = async () => (await store.history.search({ text: 'cart' })).hits.length;
    for (const seq of [0, 1]) {
      await store.history.append([prompt(seq, 'Fix the cart')]);
      await expect.poll(countHits, { timeout: 10_000 }).toBe(seq + 1);
    }
  });

  it('closing indexes the latest commit, for readers that cannot write', async () => {
    await using store = await testStore();
    await store.history.append([prompt(0, 'Fix the cart')]);
    await store.history.close();
    expect(withDatabase(store.path, (db) => readState(db).texts)).toBe(1);
  });

  it('search finds a number in a call, with all of its digits', async () => {
    await using store = await testStore();
    const data = { tool: { name: 'refund' }, args: { order: 48_151_623, user: 7777 } };
    const { event, json } = at(0, { id: 'a', type: 'tool.requested', data });
    await store.history.append([{ event, json: json.replace('7777', '1497549923779084388') }]);
    expect(await found(store.history, { text: '48151623' })).toEqual(['a']);
    expect(await found(store.history, { text: '1497549923779084388' })).toEqual(['a']);
    expect(await found(store.history, { text: '48151624' })).toEqual([]);
  });

  it('search finds the calls that edit a path, by whole parts of it', async () => {
    await using store = await testStore();
    const write = (seq: number, id: string, file_path: string): WireEvent =>
      at(seq, {
        id,
        type: 'tool.requested',
        data: { tool: { name: 'Write' }, args: { file_path, content: `by ${seq}` } },
      });
    await store.history.append([
      write(0, 'a "é"', '/shop/src/cart.ts'),
      write(1, 'b', 'C:\\shop\\src\\my-cart.ts'),
      prompt(2, 'src/cart.ts'),
    ]);
    expect(await found(store.history, { changed: ['cart.ts'] })).toEqual(['a "é"']);
    expect(await found(store.history, { changed: ['/shop/src/'] })).toEqual(['b', 'a "é"']);
    expect(await found(store.history, { changed: ['src'], text: 'my-' })).toEqual(['b']);
    expect(await found(store.history, { changed: ['lib'], text: 'cart' })).toEqual([]);
  });

  it('search finds an edited path whether its accents are composed or decomposed', async () => {
    await using store = await testStore();
    const paths = ['/shop/caf\u00e9.ts', '/shop/cafe\u0301.ts', '/\u00e9/e\u0301.ts'];
    await store.history.append(
      paths.map((file_path, seq) => {
        const data = { tool: { name: 'Write' }, args: { file_path, content: 'x' } };
        return at(seq, { id: `e${seq}`, type: 'tool.requested', data });
      }),
    );
    expect(await found(store.history, { changed: ['caf\u00e9.ts'] })).toEqual(['e1', 'e0']);
    expect(await found(store.history, { changed: ['cafe\u0301.ts'] })).toEqual(['e1', 'e0']);
    expect(await found(store.history, { changed: ['\u00e9/e\u0301.ts'] })).toEqual(['e2']);
    expect(await found(store.history, { changed: ['cafe.ts'] })).toEqual([]);
  });

  it('search finds words in any case and order, parts of words, and quoted words that follow each other', async () => {
    await using store = await testStore();
    await store.history.append([
      prompt(0, 'Fix the Database migration', { id: 'a' }),
      prompt(1, 'the migration of a db: 数据库迁移 (ДАННЫЕ) a+b 😀🎉🚀', { id: 'b' }),
    ]);
    const expected: Record<string, string[]> = {
      migration: ['b', 'a'],
      'MIGRATION fix': ['a'],
      '"the migration"': ['b'],
      '"the   migration': ['b'],
      database: ['a'],
      db: ['b'],
      DB: ['b'],
      да: ['b'],
      '🚀': ['b'],
      on: ['b', 'a'],
      zq: [],
      迁移: ['b'],
      данные: ['b'],
      'a+b': ['b'],
      '🎉🚀': ['b'],
      'db fix': [],
      absent: [],
      gration_: [],
      'NOT OR': [],
    };
    const actual = Object.fromEntries(
      await Promise.all(
        Object.keys(expected).map(
          async (text) => [text, await found(store.history, { text })] as const,
        ),
      ),
    );
    expect(actual).toEqual(expected);
  });

  it('search ignores accents and width in both the text and the words, and marks the original', async () => {
    await using store = await testStore();
    const cases = [
      ['Café', 'cafe'],
      ['pret', 'prêt'],
      ['Straße', 'strasse'],
      ['İstanbul', 'istanbul'],
      ['ışık', 'IŞIK'],
      ['ＡＰＩ', 'api'],
      ['ﾊﾞｸﾞ', 'バグ'],
      ['Łódź', 'lodz'],
      ['ﬁnal', 'final'],
      ['λόγος', 'ΛΟΓΟΣ'],
      ['ĵx', 'jx'],
      ['한글', '한글'.normalize('NFD')],
    ] as const;
    await store.history.append(cases.map(([stored], seq) => prompt(seq, `½ ß ${stored} 0`)));
    await store.history.caughtUp();
    for (const [stored, text] of cases) {
      const { hits } = await store.history.search({ text });
      const marked = hits.map((hit) => hit.found?.text.slice(...hit.found.matches[0]!));
      expect(marked, text).toEqual([stored]);
    }
    // These marks are not accents: they make other letters.
    expect(await found(store.history, { text: 'ハク' })).toEqual([]);
    await expect(store.history.search({ text: '\u0301' })).rejects.toThrow(RangeError);
  });

  it('search returns the newest first, in pages that new Events do not move, and an import among the Events of its time', async () => {
    await using store = await testStore();
    await store.history.append(
      [5, 6, 7].map((hour) => prompt(hour, 'word', { id: `h${hour}`, time: time(hour) })),
    );
    await store.history.append([
      prompt(0, 'word', { id: 'old', time: time(0), session: 'imported' }),
    ]);
    await store.history.caughtUp();
    const { hits, next } = await store.history.search({ text: 'word', limit: 2 });
    expect(hits.map(({ stored }) => stored.event.id)).toEqual(['h7', 'h6']);
    await store.history.append([prompt(8, 'word', { time: time(8) })]);
    expect(await found(store.history, { text: 'word', limit: 1, before: next! })).toEqual([
      'h5',
      'old',
    ]);
  });

  it('search and the list of sessions can be limited to some sessions, and search to places', async () => {
    await using store = await testStore();
    const { history } = store;
    await history.append(['a', 'b', 'c'].map((id) => prompt(0, 'word', { id, session: id })));
    expect(await found(history, { text: 'word', sessionIds: [1, 3] })).toEqual(['c', 'a']);
    expect(await found(history, { text: 'word', sessionIds: [] })).toEqual([]);
    expect(await found(history, { text: 'word', places: ['output'] })).toEqual([]);
    expect(await history.sessions({ sessionIds: [2] })).toMatchObject([{ session: 'b' }]);
  });

  it('search shows the place, the words in their surroundings, the turn and the call', async () => {
    await using store = await testStore();
    await store.history.append([
      prompt(0, 'Build it', { run: 'r' }),
      at(1, {
        id: 'start',
        type: 'tool.requested',
        run: 'r',
        subject: 'Bash',
        data: { tool: { name: 'Bash' }, args_redacted: { command: 'make all' } },
      }),
      at(2, {
        type: 'tool.failed',
        run: 'r',
        cause: 'start',
        subject: 'Bash',
        data: {
          tool: { name: 'Bash' },
          error: { message: `${'x '.repeat(99)}no rule to make target${' y'.repeat(999)}` },
        },
      }),
    ]);
    await store.history.caughtUp();
    const { hits } = await store.history.search({ text: 'make' });
    expect(hits).toMatchObject([
      {
        sessionId: 1,
        turn: { number: 1, prompt: 'Build it' },
        call: { number: 1, outcome: 'failed' },
        found: { place: 'error' },
      },
      { found: { place: 'command', text: 'make all', matches: [[0, 4]] } },
    ]);
    const { text, matches } = hits[0]!.found!;
    expect(matches.map(([start, end]) => text.slice(start, end))).toEqual(['make']);
    expect(text).toMatch(/^….{200}…$/);
  });

  it('search meets all other conditions, with or without words', async () => {
    await using store = await testStore();
    const tool = (seq: number, overrides: object): WireEvent =>
      at(seq, {
        type: 'tool.requested',
        subject: 'Bash',
        data: { tool: { name: 'Bash' }, args: { command: 'npm test' } },
        ...overrides,
      });
    await store.history.append([
      tool(0, { id: 'a', time: time(0) }),
      tool(1, {
        id: 'b',
        time: time(1),
        data: { tool: { name: 'Read' }, args: { command: 'npm test' } },
      }),
      tool(2, { id: 'c', time: time(1.5), agent: 'codex' }),
      at(3, {
        id: 'd',
        time: time(2),
        type: 'tool.completed',
        cause: 'c',
        subject: 'Bash',
        data: { tool: { name: 'Bash' } },
      }),
      tool(0, { id: 'e', time: time(3), session: 's2' }),
    ]);
    const conditions: readonly (readonly [SearchQuery, string[]])[] = [
      [{ tool: 'Read' }, ['b']],
      [{ outcomes: ['completed'] }, ['c']],
      [{ sessionIds: [2] }, ['e']],
      [{ since: START + HOUR, until: START + 1.5 * HOUR }, ['b']],
    ];
    for (const [query, expected] of conditions) {
      expect(await found(store.history, { text: 'npm test', ...query })).toEqual(expected);
    }
    expect(await found(store.history, { outcomes: ['completed'] })).toEqual(['d', 'c']);
  });

  it.each(['log ', 'é😀 '])(
    'search finds a phrase anywhere in a long text of %j',
    async (filler) => {
      await using store = await testStore();
      // One of them lies across the end of the first window.
      const texts = [999, 20_000].map(
        (count) => `${filler.repeat(count)}an ocelot ${filler.repeat(5000)}`,
      );
      await store.history.append(texts.map((text, seq) => prompt(seq, text)));
      await store.history.caughtUp();
      const { hits } = await store.history.search({ text: '"an ocelot"' });
      const marked = hits.map(({ found }) => found?.text.slice(...found.matches[0]!));
      expect(marked).toEqual(['an ocelot', 'an ocelot']);
    },
  );

  it("search finds an agent's words with or without their Markdown", async () => {
    await using store = await testStore();
    const data = { summary: 'It **rounds** down in [the cart](src/totals.ts)' };
    await store.history.append([at(0, { id: 'a', type: 'run.finished', data })]);
    expect(await found(store.history, { text: '"it rounds down"' })).toEqual(['a']);
    expect(await found(store.history, { text: 'totals.ts' })).toEqual(['a']);
  });

  it('search finds a pasted path in either stored form', async () => {
    await using store = await testStore();
    const paths = {
      short: '~/shop/a.ts',
      whole: '/home/dev/shop/a.ts',
      other: '/srv/shop/a.ts',
      windows: '~\\a.ts',
    };
    await store.history.append(
      Object.entries(paths).map(([id, path], seq) => prompt(seq, `cat ${path}`, { id })),
    );
    const find = (text: string) => found(store.history, { text });
    expect(await find('/home/dev/shop/a.ts')).toEqual(['whole', 'short']);
    expect(await find('"cat /Users/kim/shop/a.ts"')).toEqual(['short']);
    expect(await find(`${homedir()}/shop/a.ts`)).toContain('short');
    expect(await find('C:\\Users\\kim\\a.ts')).toEqual(['windows']);
    expect(await find('/home/dev')).toEqual(['whole']);
    expect(await find('/srv/shop/a.ts')).toEqual(['other']);
  });

  it('search ends a page after bounded work', async () => {
    await using store = await testStore();
    for (let from = 0; from < 21_000; from += 3000) {
      await store.history.append(
        Array.from({ length: 3000 }, (_, index) =>
          prompt(from + index, from + index === 0 ? 'да' : 'no'),
        ),
      );
    }
    const { hits, next } = await store.history.search({ text: 'да' });
    expect(hits).toEqual([]);
    expect(next).toBeGreaterThan(0);
    expect(await found(store.history, { text: 'да' })).toHaveLength(1);
  });

  it('search finds Events whose offsets need more than 32 bits', async () => {
    await using store = await testStore();
    await store.history.close();
    withDatabase(store.path, (db) =>
      db.run('UPDATE state SET lastOffset = :last, activities = :last, texts = :last', {
        last: 2 ** 32 - 2,
      }),
    );
    const history = await store.reopen();
    await history.append(
      ['a', 'b', 'c'].map((id, seq) => prompt(seq, 'word', { id, time: time(0) })),
    );
    expect(await found(history, { text: 'word', limit: 1 })).toEqual(['c', 'b', 'a']);
    expect(await found(history, { since: START, until: START + 1 })).toEqual(['c', 'b', 'a']);
  });

  it.each([[{ text: '' }], [{ text: '" ' }], [{ text: 'x'.repeat(1001) }], [{ limit: 0 }]])(
    'search rejects %j',
    async (query) => {
      await using store = await testStore();
      await expect(store.history.search(query)).rejects.toThrow(RangeError);
    },
  );
});
