// Whenever Allow is possible, the text shown names the same paths and words as the call that runs.
import { connect } from '@aepkit/client';
import { createEmitter } from '@aepkit/emitter';
import { type AepEvent, wireEvent } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import { lowerData } from '@aepkit/taxonomy';
import { stubHome } from '@aepkit/testkit/system';
import { withResolvers } from '@aepkit/utils';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';

import { createServer } from '../../src/index.js';

const HOME = '/home/kim';
const TOKEN = 'a-token-for-these-tests';
const HONEST = ['rm', '-rf', './build', '/etc/hosts', '~/notes', '/root/a', '…', HOME, `${HOME}/a`];
const HIDDEN = [
  ...['/home/bob/a', '/home/index.html', '/Users/kim/a', `${HOME}berly`, `${HOME}.bak/a`],
  ...[`/var${HOME}/a`, '/mnt/c/Users/kim', String.raw`C:\Users\kim\a`, '/tmp/-home-kim-shop'],
  ...[`db:${HOME}/a`, 'kim@example.com', 'API_TOKEN=a8Kq2LmZ9xTw4Rv7'],
];
const word = fc.oneof(
  { arbitrary: fc.constantFrom(...HONEST), weight: 4 },
  { arbitrary: fc.constantFrom(...HIDDEN), weight: 1 },
);

/** The words as a shell in the agent's account would take them. */
const expand = (command: string) =>
  command.split(/\s+/).map((each) => each.replace(/^~(?=\/|$)/, HOME));

it.each([
  ['the emitter', 'redacted'],
  ['the server', 'full'],
] as const)('if %s redacts, Allow only runs what was shown', async (_, ceiling) => {
  stubHome(HOME);
  let asked = withResolvers<AepEvent>();
  const aep = createServer({
    token: TOKEN,
    onEvent: (event) => void (event.type === 'attention.requested' && asked.resolve(event)),
  });
  const redactor = createRedactor();
  aep.hub.redactWith({
    at: 'ingest',
    redact: async (events) =>
      events.map(({ event }) => {
        const context = { agent: event.agent, redactor };
        const { capture, data } = lowerData(event.type, event.data!, 'redacted', context);
        return wireEvent({ ...event, capture, data: data! });
      }),
  });
  const client = connect(await aep.listen(0), { token: TOKEN });
  const emitter = createEmitter({ agent: 'a', transport: aep.transport, ceiling, onIssue() {} });
  onTestFinished(async () => {
    await Promise.all([client.close(), emitter.close()]);
    await aep.close();
  });

  const property = fc.asyncProperty(
    fc.array(word, { minLength: 1, maxLength: 4 }),
    fc.constantFrom(' ', '\n'),
    async (words, separator) => {
      asked = withResolvers<AepEvent>();
      const command = words.join(separator);
      const session = await emitter.session();
      const running = session
        .run('Go', (run) => run.tool('shell', { command }, () => true, { ask: true }))
        .catch(() => false);
      const request = await asked.promise;
      await client
        .respond(request, { option: 'allow' })
        .catch(() => client.respond(request, { option: 'deny' }));

      const shown = JSON.parse((request.data?.prompt as string).replace(/^.*\n/, ''));
      // A server doesn't know whose home it has shortened.
      const isKnown = (each: string) => ceiling === 'redacted' || !each.startsWith(HOME);
      if (await running) expect(expand(shown.command)).toEqual(expand(command));
      else expect(words.every((each) => HONEST.includes(each) && isKnown(each))).toBe(false);
      session.end();
    },
  );
  await fc.assert(property, { numRuns: 80 });
});
