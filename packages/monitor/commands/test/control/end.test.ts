import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { fakeApi } from '../fake-api.js';
import { aepIn } from '../support.js';

const END = 'POST /api/sessions/7/end';

it.each([
  ['working', 'Ended.'],
  ['ended', 'This session had already ended.'],
])('aep end closes what is left of a session that is %s, and says "%s"', async (state, message) => {
  await using home = await tempDir();
  await using api = await fakeApi({
    'GET /api/sessions': () => ({ now: 0, sessions: [{ sessionId: 7, session: '3f2a', state }] }),
    [END]: () => ({}),
  });
  expect(await aepIn(home.path).run(['end', '3f2a', '--url', api.url])).toMatchObject({
    code: 0,
    stderr: `${message} To reopen it, run: aep resume 7\n`,
  });
  expect(api.writes).toMatchObject([{ route: END }]);
});
