import { describe } from 'vitest';

import {
  inFolder,
  testDatabase,
  testDurableLog,
  testEveryLog,
} from '../../../../endpoint/test/plugins/subscriptions/log-cases.js';
import { openHistory } from '../../src/index.js';

const inSqlite = () => inFolder((path) => openHistory({ path: `${path}/history.db` }));

describe('subscriptions in SQLite', () => {
  testEveryLog(inSqlite);
  testDurableLog(inSqlite);
  testDatabase(inSqlite);
});
