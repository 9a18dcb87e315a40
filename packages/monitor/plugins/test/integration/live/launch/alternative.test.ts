import { join } from 'node:path';

import { installHooks } from '@aepkit/agents/hooks';
import { HISTORY } from '@aepkit/history/storage';
import { expect, it } from 'vitest';

import { findAlternative } from '../../../../src/live/launch/successors.js';
import { createMachine, SLOW, write } from '../../../live/launch/machine.js';

it('only an agent that is connected and has room is offered, in a known folder', SLOW, async () => {
  const { live, home, data, report } = await createMachine();
  const history = live.service(HISTORY)!;
  const find = async (sessionId: number, usedPercent: number) => {
    const limit = { windowMs: 1, usedPercent, resetsAt: Date.now() + 3_600_000, warnedPercent: 0 };
    const limits = [{ agent: 'codex', updatedAt: 0, limits: [limit] }];
    const [summary] = await history.sessions({ sessionId });
    return await findAlternative(data, summary!, limits);
  };
  const sessionId = await report();
  write(join(home, 'bin/codex'), '#!/bin/sh\n');
  expect(await find(sessionId, 22)).toBeUndefined();

  await installHooks('codex', { program: import.meta.filename, data });
  const offer = { agent: 'codex', usedPercent: 22 };
  expect(await find(sessionId, 22)).toEqual(offer);
  expect(await find(sessionId, 100)).toBeUndefined();
  expect(await find(await report(join(home, 'deleted')), 22)).toBeUndefined();
});
