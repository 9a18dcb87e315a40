import type { KnownAgent } from '@aepkit/model/api';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { startLive } from '../support.js';

it('says whether each agent takes answers, and which need a hold', async () => {
  const dir = await tempDir();
  const live = await startLive({ data: dir.path, hold: ['codex=0'] });
  onTestFinished(() => live.close().then(dir.remove));
  const { body } = await live.call<{ agents: KnownAgent[] }>('GET /api/agents');
  expect(Object.fromEntries(body.agents.map((each) => [each.agent, each]))).toMatchObject({
    'claude-code': {
      answers: 'on',
      heldRequests: { permission: expect.stringMatching(/subagent/) },
    },
    codex: { answers: 'off' },
    'gemini-cli': { answers: 'never' },
  });
});
