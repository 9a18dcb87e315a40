import { vi } from 'vitest';

import { testOutages } from '../test/outages/table.js';

// These cases do little but wait.
vi.setConfig({ maxConcurrency: 8 });
testOutages({ slow: true });
