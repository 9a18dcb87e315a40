import { globSync } from 'node:fs';

import { startCollector } from '@aepkit/collector';
import { openFileLog } from '@aepkit/log-jsonl';

import type { Filled } from '../frozen-files.ts';
import type { Home } from '../home.ts';
import { fillLog, type FrozenLog, type Log, LOG_PATHS } from '../log.ts';

export function fileLog(home: Home): Log {
  return {
    home,
    serve: () => startCollector({ port: 0, data: home.data, subscriptions: true }),
    open: () => openFileLog({ path: home.file('data/events') }),
  };
}

export async function fillFiles(home: Home): Promise<Filled<FrozenLog>> {
  const expected = await fillLog(fileLog(home));
  // The index is left out, since the log rebuilds one that it can't use.
  return { paths: [...LOG_PATHS, ...globSync('data/events/*.*', { cwd: home.path })], expected };
}
