import type { Filled } from '../frozen-files.ts';
import type { Home } from '../home.ts';
import { fillConsumers } from './consumers.ts';
import { fillEmitter } from './emitter.ts';
import { fillFiles } from './files.ts';
import { fillHooks } from './hooks.ts';
import { fillJetStream } from './jetstream.ts';
import { fillJsonl } from './jsonl.ts';
import { fillMonitor } from './monitor.ts';
import { fillPage } from './page.ts';
import { fillPostgres } from './postgres.ts';
import { fillSpans } from './spans.ts';

type Fill = (home: Home) => Promise<Filled>;

export const STORES: ReadonlyMap<string, Fill> = new Map<string, Fill>([
  ['consumers', fillConsumers],
  ['files', fillFiles],
  ['postgres', fillPostgres],
  ['jetstream', fillJetStream],
  ['monitor', fillMonitor],
  ['spans', fillSpans],
  ['hooks', fillHooks],
  ['emitter', fillEmitter],
  ['jsonl', fillJsonl],
  ['page', fillPage],
]);
