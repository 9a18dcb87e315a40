import type { Logger } from '@aepkit/plugin';
import { openSpool } from '@aepkit/spool';
import { hasLines } from '@aepkit/spool/internal';
import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import type { BatchResult } from '../../../src/live/ingest/ingest.js';
import { HookSpools, spoolFolders } from '../../../src/live/ingest/spools.js';

const TAKEN: BatchResult = { events: [], known: 0, rejected: [] };

function createLog(): { logger: Logger; logged: [string, object][] } {
  const logged: [string, object][] = [];
  const write = (info: object, message: string): void => void logged.push([message, info]);
  return { logger: { info: write, warn: write, error: write, debug: write }, logged };
}

describe('hook calls that wait', () => {
  it('spooled calls are stored in order, at the start and later, also from folders that do not exist yet', async () => {
    await using dir = await tempDir();
    const path = dir.file('s');
    const got: unknown[] = [];
    const { logger } = createLog();
    const takeAll = (records: readonly unknown[]): Promise<BatchResult> => {
      got.push(...records);
      return Promise.resolve(TAKEN);
    };
    const early = new HookSpools([path], {
      onLost: () => undefined,
      hookIngest: { takeAll },
      logger,
    });
    await early.flush();
    expect(hasLines(path)).toBe(false);
    const spool = await openSpool({ path });
    await spool.append([{ text: '1' }, { text: '2' }]);
    await expect.poll(() => got).toHaveLength(2);
    await early.close();
    await spool.append([{ text: '3' }]);
    const late = new HookSpools([path], {
      onLost: () => undefined,
      hookIngest: { takeAll },
      logger,
    });
    await late.flush();
    expect(got).toEqual([1, 2, 3]);
    await late.close();
  });

  it('spooled calls that cannot be stored are tried again, and the log reports that once', async () => {
    await using dir = await tempDir();
    const path = dir.file('s');
    const spool = await openSpool({ path });
    await spool.append([{ text: '1' }]);
    const { logger, logged } = createLog();
    let tries = 0;
    const takeAll = (): Promise<BatchResult> =>
      (tries += 1) < 4 ? Promise.reject(new Error('the disk is full')) : Promise.resolve(TAKEN);
    const spools = new HookSpools([path], {
      onLost: () => undefined,
      hookIngest: { takeAll },
      logger,
    });
    for (const _try of [2, 3, 4]) await spools.flush();
    await spools.close();
    expect([(await spool.stats()).lines, logged.map(([message]) => message)]).toEqual([
      0,
      ['cannot drain the spool; retrying', 'stored spooled hook calls'],
    ]);
  });

  it('invalid spooled calls are dropped, and the log names them without their content', async () => {
    await using dir = await tempDir();
    const path = dir.file('s');
    const spool = await openSpool({ path, maxBytes: 8192 });
    await spool.append([{ text: '{"secret"' }]);
    await spool.append([{ text: '2' }]);
    await spool.append([{ text: '3' }]);
    const { logger, logged } = createLog();
    const got: unknown[] = [];
    const rejected = {
      ...TAKEN,
      rejected: [
        {
          index: 0,
          error: Object.assign(new Error('$: must be an object'), {
            code: 'invalid-record',
          }) as never,
        },
      ],
    };
    const spools = new HookSpools([path], {
      onLost: () => undefined,
      hookIngest: {
        takeAll: (records) => {
          got.push(...records);
          return Promise.resolve(rejected);
        },
      },
      logger,
    });
    await spools.flush();
    await spools.close();
    expect([got, await spool.stats()]).toEqual([
      [undefined, 2],
      { lines: 0, bytes: 0, dropped: 0 },
    ]);
    expect(logged.map(([message]) => message)).toEqual([
      'lost hook calls to a full spool or disk, or to a power failure',
      'dropped an unreadable hook call',
      'stored spooled hook calls',
    ]);
    expect(logged[0]?.[1]).toMatchObject({ dropped: 1 });
    expect(JSON.stringify(logged)).not.toContain('secret');
  });

  it('direct calls wait in order, for a limited time, while another process delivers spooled calls', async () => {
    await using dir = await tempDir();
    const path = dir.file('s');
    const spool = await openSpool({ path });
    await spool.append([{ text: '1' }], 'codex');
    const held = Promise.withResolvers<undefined>();
    const begun = Promise.withResolvers<undefined>();
    const other = spool.drain(() => {
      begun.resolve(undefined);
      return held.promise;
    });
    await begun.promise;
    const spools = new HookSpools([path], {
      onLost: () => undefined,
      hookIngest: { takeAll: () => Promise.reject(new Error('never')) },
      logger: createLog().logger,
    });
    expect(await spools.countByAgent()).toEqual(new Map([['codex', 1]]));
    const order: number[] = [];
    const direct = [1, 2].map((call) => spools.flush().then(() => order.push(call)));
    await direct[0];
    held.resolve(undefined);
    await other;
    await Promise.all(direct);
    expect(order).toEqual([1, 2]);
    await spools.close();
  });
});

describe('the folders', () => {
  it('monitor reads the spool folders of all its names', () => {
    expect(
      spoolFolders('http://127.0.0.1:8787', {
        spool: '/s',
        'public-url': ['https://events.example/aep'],
      }),
    ).toEqual(['/s/hooks/local-8787', '/s/hooks/https-events.example-443_2faep']);
    expect(spoolFolders('https://192.0.2.7:8787', { spool: '/s', 'public-url': [] })).toEqual([
      '/s/hooks/local-8787',
      '/s/hooks/https-192.0.2.7-8787',
    ]);
  });
});
