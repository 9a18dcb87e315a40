// Stop, Pause, Reply and "Always allow", from the click to the agent. The variants of each are in
// ../components.
import { LISTEN_TYPE, TICKET_HEADER, TICKET_TYPE } from '@aepkit/agents/hook-client/protocol';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import type { TestMonitor } from '../browser/support/monitor.js';
import { button, choose, role } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

const COMMANDS = '**/api/sessions/*/commands';

/** Starts a turn of Claude Code, and returns the path of its session. */
async function startTurn(monitor: TestMonitor): Promise<string> {
  await monitor.hook('shop', 'SessionStart');
  await monitor.hook('shop', 'UserPromptSubmit', { prompt: 'Build the shop' });
  return `/s/${await monitor.idOf('shop')}?tab=conversation`;
}

/** Starts a call as the hook does, and returns its output once the monitor lets it continue. */
async function startCall(monitor: TestMonitor): Promise<string> {
  const use = { tool_name: 'Bash', tool_use_id: 'call', tool_input: { command: 'make' } };
  const call = JSON.stringify({ session_id: 'shop', hook_event_name: 'PreToolUse', ...use });
  const ticket = (await monitor.postHook('claude-code', call)).headers.get(TICKET_HEADER) ?? '';
  return (await monitor.postHook('claude-code', ticket, TICKET_TYPE)).text();
}

/** Starts an idle session of OpenCode, whose plugin polls for replies. */
async function startIdleSession(monitor: TestMonitor) {
  const hook = (name: string, members = {}) =>
    monitor.postHook(
      'opencode',
      JSON.stringify({ session_id: 'shop', hook_event_name: name, ...members }),
    );
  await hook('SessionStart');
  const poll = monitor
    .postHook('opencode', 'shop', LISTEN_TYPE)
    .then((response) => response.text(), String);
  return { hook, poll, path: `/s/${await monitor.idOf('shop')}` };
}

function allowReplies(monitor: TestMonitor, replies: boolean): Promise<unknown> {
  return monitor.api.call('PUT /api/settings', { body: { replies } });
}

it('Stop ends the turn before its next call', async ({ monitor, open, page }) => {
  await open(await startTurn(monitor));
  await button(page, 'Stop').click();
  await button(page, 'Stopping…').waitFor();
  expect(JSON.parse(await startCall(monitor))).toMatchObject({ output: { continue: false } });
  await role(page, 'complementary', 'Details').getByText('Stopped').waitFor();
});

it('Pause holds the next call, and Resume lets it run', async ({ monitor, open, page }) => {
  await open(await startTurn(monitor));
  await choose(page, 'Pause');
  await button(page, 'Resume').waitFor();
  const output = startCall(monitor);
  await page.getByText('Paused before').waitFor();

  await button(page, 'Resume').click();
  expect(await output).not.toMatch(/deny|"continue":false/);
  await button(page, 'Resume').waitFor({ state: 'detached' });
});

it.for(['Stop', 'Pause'])(
  'a late %s is refused, and leaves the next turn alone',
  async (label, { monitor, open, page }) => {
    await open(await startTurn(monitor));
    await page.route(COMMANDS, async (route) => {
      if (route.request().method() === 'POST') {
        await monitor.hook('shop', 'Stop');
        await monitor.hook('shop', 'UserPromptSubmit', { prompt: 'Test the shop' });
      }
      await route.continue();
    });
    await (label === 'Stop' ? button(page, label).click() : choose(page, label));
    await page.getByRole('alert').getByText(/ended/).waitFor();
    const { sessions } = await monitor.api.call('GET /api/sessions');
    expect(sessions.map(({ turns, state, phase }) => [turns, state, phase])).toEqual([
      [2, 'working', undefined],
    ]);
  },
);

it('a reply reaches the agent, and counts as arrived once its turn starts', async ({
  monitor,
  open,
  page,
}) => {
  await allowReplies(monitor, true);
  const agent = await startIdleSession(monitor);
  await open(agent.path);
  await page.getByRole('textbox', { name: 'Reply to OpenCode' }).fill('Ship it');
  await button(page, 'Send').click();
  expect(JSON.parse(await agent.poll)).toMatchObject({
    message: { type: 'prompt', text: 'Ship it' },
  });
  await page.getByRole('status').getByText('Sending…').waitFor();

  await agent.hook('UserPromptSubmit', { turn_id: 't', prompt: 'Ship it' });
  await page.getByRole('status').getByText('Sent', { exact: true }).waitFor();
});

it('a draft survives a reload, and stays in the box if the monitor refuses it', async ({
  monitor,
  open,
  page,
}) => {
  await allowReplies(monitor, true);
  await open((await startIdleSession(monitor)).path);
  await page.route('**/replies', async (route) => {
    if (route.request().method() === 'POST') await allowReplies(monitor, false);
    await route.continue();
  });
  const box = page.getByRole('textbox', { name: 'Reply to OpenCode' });
  await box.fill('Ship it');
  await page.reload();
  await button(page, 'Send').click();
  await page.getByRole('alert').getByText(/off/).waitFor();
  expect([await box.inputValue(), await button(page, 'Send').isDisabled()]).toEqual([
    'Ship it',
    true,
  ]);
});

const RULES = [{ toolName: 'Bash', ruleContent: 'npm run *' }];
const SUGGESTION = {
  type: 'addRules',
  behavior: 'allow',
  destination: 'localSettings',
  rules: RULES,
};

function askWithRule(monitor: TestMonitor): Promise<string> {
  return monitor.ask('shop', 'npm run deploy', { permission_suggestions: [SUGGESTION] });
}

it('Always allow lets the call run, and has the agent keep the rule', async ({
  monitor,
  open,
  page,
}) => {
  await startTurn(monitor);
  const output = askWithRule(monitor);
  await open();
  await button(page, 'Always allow…').click();
  await page.getByText('Bash(npm run *)').waitFor();
  await button(page, 'Save rule and allow').click();
  expect(JSON.parse(await output)).toMatchObject({
    decision: { behavior: 'allow', keepsRule: true },
  });
  await page.getByRole('status').getByText('Allowed and rule saved').waitFor();
});

it('Always allow after a denial from elsewhere adds no rule', async ({ monitor, open, page }) => {
  await startTurn(monitor);
  const output = askWithRule(monitor);
  await open();
  await page.route('**/decision', async (route) => {
    await route.fetch({ postData: { decision: { option: 'deny' } } });
    await route.continue();
  });
  await button(page, 'Always allow…').click();
  await page.getByText('Bash(npm run *)').waitFor();
  const response = page.waitForResponse('**/decision');
  await button(page, 'Save rule and allow').click();
  expect((await response).status()).toBe(409);
  expect(await output).not.toMatch(/keepsRule|"allow"/);
  expect(await page.getByText('Allowed and rule saved').count()).toBe(0);
});
