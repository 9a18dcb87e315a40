import '@aepkit/testkit/home-guard';

import { globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { parseEvent } from '@aepkit/envelope';
import { expect, onTestFinished } from 'vitest';

import { ERASED_LINE, toLine } from '../src/events.ts';
import { FIXTURES, thaw } from '../src/frozen-files.ts';
import { createHome, type Home } from '../src/home.ts';
import {
  type FrozenLog,
  type Log,
  readErased,
  readWithClient,
  readWithOnEvent,
  send,
  SUBSCRIPTION,
  TAIL,
  tail,
  tailSteered,
  withLog,
} from '../src/log.ts';

/** Returns every frozen copy of a store, for `it.each`. */
export function findFrozen(store: string): (readonly [commit: string, folder: string])[] {
  const folders = globSync(`*/${store}`, { cwd: FIXTURES }).map((path) => join(FIXTURES, path));
  if (folders.length === 0) throw new Error(`${FIXTURES} has no frozen ${store}`);
  return folders.map((folder) => [basename(dirname(folder)), folder]);
}

/** Gives the test a home folder with a frozen store in it. */
export async function thawHome<Expected>(folder: string): Promise<[Home, Expected]> {
  const home = await createHome();
  onTestFinished(home.remove);
  return [home, thaw(folder, home.path) as Expected];
}

/** Fails unless some frozen copy has the version that this build writes. */
export function expectFrozenVersion(store: string, version: unknown, frozen: unknown[]): void {
  const advice = `Commit the new version, and then run: npm run freeze -- ${store}`;
  expect(frozen, advice).toContain(version);
}

const idOf = (line: string): string => (JSON.parse(line) as { id: string }).id;

/** Uses a frozen log in every way that its owner would after an upgrade. */
export async function checkLog(log: Log, frozen: FrozenLog): Promise<void> {
  const { token, otherToken, handled } = frozen;
  const appended = toLine('shop/1', 5);
  // Each reader must end with this one, which shows that it has been given nothing more before.
  const events = [...frozen.events, appended];
  {
    await using server = await log.serve();
    const reader = { home: log.home, url: server.url, token };
    // JetStream only recognizes recent Events, and `own` belongs to another sender.
    const recent = frozen.events.slice(handled.tail);
    await send(
      reader,
      recent.filter((line) => !line.includes('"session":"own"')),
    );
    await expect(send({ ...reader, token: otherToken }, [appended])).rejects.toThrow(
      'session-taken',
    );
    await send(reader, [appended]);

    const { subscription, client } = handled;
    const [all, steered, ofSession, tailed, subscribed, ids] = await Promise.all([
      tail(reader, ['--no-follow']),
      tailSteered(reader),
      tail(reader, ['--no-follow', '--session', 'shop/1']),
      tail(reader, [...TAIL, '--no-follow']),
      tail(reader, [...SUBSCRIPTION, '--count', String(events.length - subscription)]),
      readWithClient(reader, events.length - client, { loadCursor: () => frozen.bookmark }),
    ]);
    expect(all.toSorted()).toEqual(events.toSorted());
    expect(steered).toEqual(frozen.steered);
    expect(ofSession).toEqual(events.filter((line) => line.includes('"session":"shop/1"')));
    expect(tailed).toEqual(events.slice(handled.tail));
    expect(subscribed.map(idOf)).toEqual(events.slice(subscription).map(idOf));
    expect(ids).toEqual(events.slice(client).map(idOf));
  }

  await withLog(log, async (opened) => {
    expect(await opened.findLoss(0)).toBe(frozen.loss);
    // An older store has no names, but must be able to take one.
    await opened.names?.compareAndSet('added', undefined, 'now');
    if (opened.names !== undefined || frozen.names !== undefined) {
      const names = Object.fromEntries((await opened.names?.list()) ?? []);
      expect(names).toEqual({ ...frozen.names, added: 'now' });
    }
    if (frozen.erased !== undefined) {
      expect(await opened.append([parseEvent(ERASED_LINE)])).toEqual(['duplicate']);
      expect(await readErased(opened)).toEqual(frozen.erased);
    }
    const unhandled = events.slice(handled.onEvent).map(idOf);
    const ids = await readWithOnEvent(opened, unhandled.length, []);
    expect(ids.toSorted()).toEqual(unhandled.toSorted());
  });
}
