import { once } from 'node:events';

import { buildEvent } from '@aepkit/testkit';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect, onTestFinished } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import { button, heading, link, role } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

it("a program's message is hidden until the browser is paired, and the demo is offered", async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'progress.status', { message: 'Hi there' }, { agent: 'script' });
  const path = `/s/${await monitor.idOf('first')}`;
  await page.goto(monitor.url + path);
  await page.getByText('hidden until you pair this browser').waitFor();
  expect(await page.getByText('Hi there').count()).toBe(0);
  await link(page, 'Try the demo').click();
  await page.waitForURL(`${monitor.url}/demo/`);

  await open(path);
  await button(page, /message: Hi there/).waitFor();
});

it('a filter is checked as it is typed, applies only if it is valid, and is copied safely', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started');
  await monitor.send('first', 'run.finished');
  await open('/inspect');
  const rows = () => role(page, 'list', 'Events').getByRole('button').count();
  await button(page, /run\.finished/).waitFor();
  const filter = role(page, 'textbox', 'Filter');
  await filter.fill('{"type":');
  expect([await filter.getAttribute('aria-invalid'), new URL(page.url()).search]).toEqual([
    'true',
    '',
  ]);
  await filter.fill('tool.* run.finished');
  await expect.poll(rows).toBe(1);

  await filter.fill(`{"subject": "it's"}`);
  await heading(page, 'No results').waitFor();
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await button(page, 'Copy aep tail').click();
  await button(page, 'Copied').waitFor();
  expect(await page.evaluate('navigator.clipboard.readText()')).toContain(
    String.raw` tail ${monitor.url}/ --filter '{"subject":"it\u0027s"}'`,
  );
  await button(page, 'Clear filter').click();
  await expect.poll(rows).toBe(2);
  expect(await filter.inputValue()).toBe('');
});

it('a hole in the sequence is a line of its own, until the late Events arrive', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started');
  await open('/inspect');
  await button(page, /run\.started/).waitFor();
  await monitor.send('first', 'run.finished', {}, { seq: 4 });
  await page.getByText('Missing seq 1 to 3 of session first').waitFor();
  await monitor.send('first', 'progress.status', {}, { seq: 1 });
  await page.getByText('Missing seq 2 to 3 of session first').waitFor();
});

it('new Events arrive through the shared stream, even without a session, unless the view is paused', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started');
  await open('/inspect');
  await button(page, /run\.started/).waitFor();
  await monitor.import([
    buildEvent({ type: 'agent.heartbeat', session: undefined, seq: undefined }),
  ]);
  await button(page, /agent\.heartbeat/).waitFor();

  await button(page, 'Pause').click();
  await monitor.send('first', 'attention.requested', { kind: 'permission' });
  await link(page, /^Now 1/).waitFor();
  expect(await button(page, /attention\.requested/).count()).toBe(0);
  await button(page, 'Resume').click();
  await button(page, /attention\.requested/).waitFor();
});

it("a program's turn without a conversation opens on its own Events, whatever its session is called", async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('a*', 'run.started', {}, { capture: 'metadata' });
  await monitor.send('a*', 'progress.status', { message: 'Mine' });
  await monitor.send('b', 'progress.status', { message: 'Theirs' });
  await open(`/s/${await monitor.idOf('a*')}`);
  await button(page, /message: Mine/).waitFor();
  expect(await page.getByText('Theirs').count()).toBe(0);
});

it('a mistake leads from the welcome screen to its rule, and the view says who is connected', async ({
  monitor,
  open,
  page,
}) => {
  await open('/welcome');
  const socket = new WebSocket(`${monitor.url.replace('http', 'ws')}/socket`);
  onTestFinished(() => socket.close());
  await once(socket, 'open');
  const capabilities = { control: { accepts: ['control.cancel'] } };
  const identity = { agent: 'bot' };
  socket.send(
    JSON.stringify({ type: 'hello', versions: ['0.1'], role: 'emitter', identity, capabilities }),
  );
  socket.send(JSON.stringify({ ...buildEvent(), time: 'noon' }));
  await page.getByText('$.time: must be').waitFor();
  await link(page, 'View Events').click();
  await role(page, 'region', 'Connected').getByText('without a token').waitFor();
  await role(page, 'region', 'Not accepted').getByText('bot at 127.0.0.1').waitFor();
  await button(page, 'Clear').click();
  await role(page, 'region', 'Not accepted').waitFor({ state: 'detached' });

  // Python puts a space after each colon and comma.
  socket.send(JSON.stringify(buildEvent({ data: { tool: 'a, b' } }), null, 1).replaceAll('\n', ''));
  await page.getByText('$.data.tool: must be of type object').waitFor();
  await button(page, /tool\.requested/).click();
  expect(await page.locator('pre').innerText()).toContain('\n  "data": {\n    "tool": "a, b"\n  }');
});

it('an agent that lists a command that does not exist is told the real ones', async ({
  monitor,
  open,
  page,
}) => {
  const socket = new WebSocket(`${monitor.url.replace('http', 'ws')}/socket`);
  onTestFinished(() => socket.close());
  await once(socket, 'open');
  const hello = { type: 'hello', versions: ['0.1'], role: 'emitter', identity: { agent: 'bot' } };
  const control = { accepts: ['control.respond'] };
  socket.send(JSON.stringify({ ...hello, capabilities: { control } }));
  await open('/inspect');
  await page.getByText('control.respond isn’t a command. Use control.attention.respond').waitFor();
});

it("a session links to its own Events, which are checked as a whole, unlike a filter's", async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'attention.requested', { kind: 'permission', prompt: 'Pay it?' });
  await monitor.send('first', 'session.ended', { reason: 'normal' });
  await open(`/s/${await monitor.idOf('first')}`);
  await button(page, 'More actions').click();
  await role(page, 'menuitem', 'View Events').click();
  await page.getByText('was never closed').waitFor();
  const filter = role(page, 'textbox', 'Filter');
  expect(await filter.inputValue()).toBe('{"session":"first"}');
  await filter.fill('attention.requested, session.*');
  await page.getByText('was never closed').waitFor({ state: 'detached' });
  await button(page, /session\.ended/).waitFor();
});
