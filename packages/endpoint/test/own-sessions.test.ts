import { memoryLog } from '@aepkit/hub';
import { expect, it } from 'vitest';

import { checkOwnSessions } from '../src/own-sessions.js';
import { line, serve } from './support.js';

const ANN = line('ann', 'emit,observe', 'only=own');
const BOB = line('bob', 'observe', 'only=own');

it("a server names the tokens that its log can't serve, at its start and once for each change", async () => {
  const server = await serve([ANN]);
  await server.setTokens([ANN, line('ci', 'emit')]);
  await server.setTokens([ANN, BOB]);
  const warnings = server.messages
    .map(([text]) => text)
    .filter((text) => text.includes('--prefix'));
  expect(warnings.map((text) => text.split(' cannot read')[0])).toEqual(['ann', 'ann, bob']);

  const headers = { authorization: `Bearer ${server.ownerToken}` };
  const response = await fetch(`${server.url}/reload`, { method: 'POST', headers });
  expect(await response.json()).toEqual({ problems: [], warning: warnings[1] });
  await server.close();
});

it('a token that only sends, or a log that knows its senders, gets no warning', () => {
  expect(checkOwnSessions(line('ann', 'emit', 'only=own'), memoryLog())).toBeUndefined();
  expect(checkOwnSessions(ANN, { findSessions: () => Promise.resolve([]) })).toBeUndefined();
});
