// @vitest-environment happy-dom
import type { SettingState } from '@aepkit/model/api';
import { fireEvent, screen } from '@testing-library/dom';
import { describe, expect } from 'vitest';

import { now } from '../../src/data/live.js';
import { notices } from '../../src/data/notices.js';
import { navigate } from '../../src/lib/route.js';
import { type RowLabel, settingHref, SETTINGS_TABS } from '../../src/shell/settings-tabs.js';
import { Settings } from '../../src/views/settings/settings.js';
import { settingStates } from '../../src/views/settings/values.js';
import { buildSetting, NOW } from './support/builders.js';
import {
  alertText,
  click,
  enabledButtons,
  type FakeMonitor,
  it,
  pageText,
  settle,
  show,
  type,
} from './support/fixtures.js';

const SAVE = 'PUT /api/settings';

/** Gives the monitor these settings. Returns the list of changes that it has applied. */
function withSettings(monitor: FakeMonitor, settings: Record<string, SettingState>): unknown[] {
  const saved: unknown[] = [];
  settingStates.value = settings;
  monitor.respond('GET /api/settings', { settings });
  monitor.respond(SAVE, ({ body }: { body: Record<string, SettingState['value']> }) => {
    saved.push(body);
    const changed = Object.entries(body).map(([key, value]) => [key, buildSetting(value)] as const);
    return { settings: { ...settingStates.value, ...Object.fromEntries(changed) } };
  });
  return saved;
}

function showTab(tab: string): Promise<void> {
  navigate(`settings?tab=${tab}`);
  return show(Settings, {});
}

async function leaveField(): Promise<void> {
  for (const field of screen.getAllByRole('textbox')) fireEvent.blur(field);
  await settle();
}

const NOTIFY = { 'notify-on': buildSetting([]) };
const checkbox = (name: RegExp) => screen.getByRole<HTMLInputElement>('switch', { name });
const radio = (name: RegExp) => screen.getByRole<HTMLInputElement>('radio', { name });

describe('switches and fields', () => {
  it('a field keeps its draft if saving fails', async ({ monitor }) => {
    withSettings(monitor, { 'keep-days': buildSetting(7) });
    monitor.respond(SAVE, () => Promise.reject(new Error('offline')));
    await showTab('privacy');
    const field = screen.getByRole<HTMLInputElement>('textbox');
    fireEvent.input(field, { target: { value: '30' } });
    await settle();
    await leaveField();
    expect([field.value, alertText()]).toEqual(['30', expect.stringContaining('responding')]);
  });

  it.for([true, false])(
    'a refused value (%s) gives way to the saved one, and is reported after leaving the tab',
    async (isRefused, { monitor }) => {
      notices.value = [];
      withSettings(monitor, { 'keep-days': buildSetting(3) });
      if (isRefused) monitor.refuse(SAVE, 'keep-days must be a number');
      await showTab('privacy');
      await type(/Keep sessions for/, '90');
      await leaveField();
      expect(screen.getByRole<HTMLInputElement>('textbox').value).toBe(isRefused ? '3' : '90');
      await showTab('devices');
      expect(notices.value.map(({ text }) => text)).toEqual(
        isRefused ? ['“Keep sessions for” wasn’t changed.'] : [],
      );
    },
  );

  it('a field shows the value in force, and is empty if that means off', async ({ monitor }) => {
    withSettings(monitor, { 'keep-days': buildSetting(7), 'keep-mb': buildSetting(0) });
    await showTab('privacy');
    expect(screen.getAllByRole<HTMLInputElement>('textbox').map(({ value }) => value)).toEqual([
      '7',
      '',
    ]);
  });

  it.for([
    ['replies', 'agents', /Reply from here/],
    ['keep-importing', 'privacy', /Import new sessions/],
    ['notify-text', 'notifications', /Include the command/],
  ] as const)('the switch for %s turns it on and off', async ([key, step, label], { monitor }) => {
    const saved = withSettings(monitor, { ...NOTIFY, [key]: buildSetting(false) });
    await showTab(step);
    await click(checkbox(label));
    await click(checkbox(label));
    expect(saved).toEqual([{ [key]: true }, { [key]: false }]);
  });

  it('a switch that the monitor refuses stays off, and says why', async ({ monitor }) => {
    withSettings(monitor, { replies: buildSetting(false) });
    monitor.refuse(SAVE, 'the file is read-only');
    await showTab('agents');
    await click(checkbox(/Reply from here/));
    expect(alertText()).toMatch(/^The file is read-only/);
    expect(checkbox(/Reply from here/).checked).toBe(false);
  });

  it.for([
    ['guardrail-failures', 'guardrails', /Repeated failures/],
    ['guardrail-turn-usd', 'guardrails', /per turn/],
    ['guardrail-day-usd', 'guardrails', /per day/],
    ['keep-days', 'privacy', /Keep sessions for/],
    ['keep-mb', 'privacy', /Keep at most/],
  ] as const)(
    'the field for %s saves that setting, once it is left',
    async ([key, step, label], { monitor }) => {
      const saved = withSettings(monitor, { [key]: buildSetting(0) });
      await showTab(step);
      await type(label, '5');
      expect(saved).toEqual([]);
      await leaveField();
      expect(saved).toEqual([{ [key]: '5' }]);
      expect(pageText()).toContain('Saved');
    },
  );

  it.for([
    [1, ' 1.000 ', '1.000'],
    [1, '0', '0'],
    [1, 'soon', 'soon'],
    [1, '90 days', '90'],
    [1, '1 Day', '1'],
    [1, '3 months', '3 months'],
    [1, ' ', null],
    ['text', '007', '007'],
    [['a'], 'a, b', 'a, b'],
  ] as const)(
    'a field with %j saves the input "%s" as %j',
    async ([value, input, expected], { monitor }) => {
      const saved = withSettings(monitor, {
        volume: buildSetting(value, { plugin: 'bell', unit: 'days' }),
      });
      await showTab('general');
      await type(/volume/, input);
      await leaveField();
      expect(saved).toEqual([{ volume: expected }]);
    },
  );

  it.for([
    ['$5', 'US dollars', '5'],
    ['5 $', 'US dollars', '5'],
    ['$5', 'times', '$5'],
  ] as const)('"%s" in a field for %s is saved as %j', async ([input, unit, sent], { monitor }) => {
    const saved = withSettings(monitor, { volume: buildSetting(1, { plugin: 'bell', unit }) });
    await showTab('general');
    await type(/volume/, input);
    await leaveField();
    expect(saved).toEqual([{ volume: sent }]);
  });

  it.for([
    ['flag', true],
    ['environment', true],
    ['file', false],
    ['default', false],
  ] as const)(
    'a field whose value has the origin %s is locked: %s',
    async ([origin, isLocked], { monitor }) => {
      withSettings(monitor, { 'keep-days': buildSetting(7, { origin }) });
      await showTab('privacy');
      expect(screen.getByRole<HTMLInputElement>('textbox').disabled).toBe(isLocked);
    },
  );
});

it('Escape discards what was typed into a field', async ({ monitor }) => {
  const saved = withSettings(monitor, { 'keep-days': buildSetting(90) });
  await showTab('privacy');
  await type(/Keep sessions for/, '9');
  fireEvent.keyDown(screen.getByRole('textbox'), { key: 'Escape' });
  await settle();
  await leaveField();
  expect([saved, screen.getByRole<HTMLInputElement>('textbox').value]).toEqual([[], '90']);
});

it.for(SETTINGS_TABS)(
  'the palette only leads to rows that $name has',
  async ({ id, rows }, { monitor }) => {
    const numbers = ['failures', 'turn-usd', 'day-usd'].map((name) => `guardrail-${name}`);
    const keys = [...numbers, 'keep-days', 'replies', 'capture', 'notify-quiet'];
    withSettings(monitor, {
      ...NOTIFY,
      ...Object.fromEntries(keys.map((key) => [key, buildSetting(0)])),
    });
    const addOns = ['status-line', 'mcp'].map((name) => ({ name, installed: true }));
    const agent = {
      agent: 'codex',
      title: 'Codex',
      connected: true,
      problems: [],
      notes: [],
      addOns,
    };
    monitor.respond('GET /api/setup', { agents: [agent] });
    monitor.respond('GET /api/setup/service', { installed: false });
    monitor.respond('GET /api/setup/command', { state: 'ready' });
    await showTab(id);
    for (const row of Object.keys(rows)) {
      navigate(settingHref(row as RowLabel));
      await settle();
      expect(document.activeElement?.textContent.startsWith(row), row).toBe(true);
    }
  },
);

describe('the capture level', () => {
  it.for([
    [/^Save conversations/, 'redacted'],
    [/^Don’t save/, 'default'],
  ] as const)('%s saves the level %s', async ([label, capture], { monitor }) => {
    const saved = withSettings(monitor, { capture: buildSetting('metadata') });
    await showTab('privacy');
    await click(radio(label));
    expect([saved, radio(label).checked]).toEqual([[{ capture }], true]);
  });

  it('secrets are saved only after a confirmation', async ({ monitor }) => {
    const saved = withSettings(monitor, { capture: buildSetting('redacted') });
    await showTab('privacy');
    await click(radio(/^Save everything/));
    expect([saved, radio(/^Save everything/).checked]).toEqual([[], false]);
    await click('Save everything');
    expect([saved, radio(/^Save everything/).checked]).toEqual([[{ capture: 'full' }], true]);
  });

  it('clicking a level’s name chooses it', async ({ monitor }) => {
    const saved = withSettings(monitor, { capture: buildSetting('redacted') });
    await showTab('privacy');
    await click(screen.getByText('Don’t save conversations'));
    expect(saved).toEqual([{ capture: 'default' }]);
  });

  it('a level that the monitor refuses isn’t checked', async ({ monitor }) => {
    withSettings(monitor, { capture: buildSetting('full') });
    monitor.refuse(SAVE, 'the file is read-only');
    await showTab('privacy');
    await click(radio(/^Save conversations/));
    expect(alertText()).toMatch(/^The file is read-only/);
    expect(radio(/^Save conversations/).checked).toBe(false);
  });
});

describe('the history', () => {
  it('old sessions are deleted only with a limit, and after a confirmation', async ({
    monitor,
  }) => {
    withSettings(monitor, { 'keep-days': buildSetting(0), 'keep-mb': buildSetting(0) });
    monitor.respond('POST /api/prune', { sessions: 2 });
    await showTab('privacy');
    expect(enabledButtons()).toEqual([]);

    withSettings(monitor, { 'keep-days': buildSetting(0), 'keep-mb': buildSetting(100) });
    await settle();
    await click('Delete old sessions…');
    await click('Cancel');
    expect(monitor.writes).toEqual([]);
    const settings = { 'keep-days': buildSetting(3), 'keep-mb': buildSetting(100) };
    monitor.respond('GET /api/settings', { settings });
    await click('Delete old sessions…');
    expect(pageText()).toContain('older than 3 days, and the oldest sessions beyond 100 MB');
    await click('Delete');
    expect(monitor.writes).toEqual([['POST /api/prune', { keepDays: 3, keepMb: 100 }]]);
    expect(pageText()).toContain('Deleted 2 sessions.');
  });

  it('an import says if it would leave out the text, and starts on request', async ({
    monitor,
  }) => {
    withSettings(monitor, {});
    monitor.respond('GET /api/transcripts', {
      agents: [{ files: 2, newFiles: 2 }],
      capture: 'default',
    });
    await showTab('privacy');
    expect(pageText()).toContain('Their text won’t be saved');
    await click('Import');
    expect(monitor.writes).toEqual([['POST /api/import', { body: {} }]]);
  });

  it.for([
    ['redacted', 2, [['POST /api/import', { body: { capture: 'redacted' } }]]],
    ['redacted', 0, []],
    ['default', 2, []],
  ] as const)(
    'at the level %s, with %i transcripts that lack text, adding text sends %j',
    async ([capture, lacking, writes], { monitor }) => {
      withSettings(monitor, { capture: buildSetting(capture) });
      monitor.respond('GET /api/transcripts', (input: object) => ({
        agents: [{ files: 2, newFiles: 'capture' in input ? lacking : 0 }],
      }));
      await showTab('privacy');
      if (enabledButtons().includes('Add text')) await click('Add text');
      expect(monitor.writes).toEqual(writes);
    },
  );

  it('a running import says that totals are incomplete, and can be stopped', async ({
    monitor,
  }) => {
    monitor.respond('GET /api/import', {
      import: { state: 'running', bytes: 2, bytesDone: 1, files: 2, filesDone: 1, sessions: 1 },
    });
    withSettings(monitor, {});
    await showTab('privacy');
    expect(pageText()).toContain('totals are incomplete');
    await click('Cancel');
    expect(monitor.writes).toEqual([['DELETE /api/import', undefined]]);
  });
});

describe('notifications', () => {
  const TEST = 'POST /api/notifications/test';

  it('a new ntfy topic clears the old token, and is tested after it is saved', async ({
    monitor,
  }) => {
    withSettings(monitor, NOTIFY);
    monitor.respond(TEST, { results: [{ error: null }] });
    await showTab('notifications');
    await click('Set up ntfy');
    await type('Topic URL', ' https://ntfy.example/a ');
    await click('Save and send a test');
    expect(monitor.writes).toEqual([
      [SAVE, { body: { 'notify-ntfy': 'https://ntfy.example/a', 'notify-ntfy-token': null } }],
      [TEST, { channel: 'ntfy' }],
    ]);
  });

  it('a channel whose notification failed no longer says that it’s on', async ({ monitor }) => {
    notices.value = [];
    withSettings(monitor, { ...NOTIFY, 'notify-slack': buildSetting(null) });
    await showTab('notifications');
    expect(pageText()).toContain('SlackOn');
    notices.value = [{ id: 'notify-failed-slack', text: '', remedy: '', at: NOW }];
    await settle();
    expect(pageText()).toContain('SlackThe last notification failed');
  });

  it('turning a channel off removes all of its secrets', async ({ monitor }) => {
    const saved = withSettings(monitor, {
      ...NOTIFY,
      'notify-telegram-token': buildSetting(null, { isSecret: true }),
    });
    await showTab('notifications');
    await click('Turn off Telegram');
    expect(saved).toEqual([{ 'notify-telegram-token': null, 'notify-telegram-chat': null }]);
  });

  it.for([
    [[{ error: null }], 'Saved'],
    [[{ error: null }, { error: 'no display' }], 'The test failed: no display'],
    [[], 'The test failed'],
  ] as const)(
    'a desktop test with the results %j says "%s"',
    async ([results, text], { monitor }) => {
      const saved = withSettings(monitor, NOTIFY);
      monitor.respond(TEST, { results });
      await showTab('notifications');
      await click(checkbox(/This computer/));
      expect(saved[0]).toEqual({ 'notify-desktop': true });
      expect(checkbox(/This computer/).checked).toBe(text === 'Saved');
      expect(pageText()).toContain(text);
    },
  );

  it('two quick switches both apply, although the first save is slow', async ({ monitor }) => {
    withSettings(monitor, { 'notify-on': buildSetting(['your-turn', 'failed', 'limit']) });
    const slow = Promise.withResolvers<undefined>();
    monitor.respond(SAVE, async ({ body }: { body: { 'notify-on': string[] } }) => {
      await slow.promise;
      return { settings: { 'notify-on': buildSetting(body['notify-on']) } };
    });
    await showTab('notifications');
    await click(checkbox(/^Your turn/));
    await click(checkbox(/^Failed/));
    slow.resolve(undefined);
    await settle();
    expect(settingStates.value['notify-on']?.value).toEqual(['limit']);
  });

  it('a failed test replaces the success of an earlier one', async ({ monitor }) => {
    withSettings(monitor, { ...NOTIFY, 'notify-ntfy': buildSetting('set', { origin: 'file' }) });
    await showTab('notifications');
    for (const error of [null, 'no answer']) {
      monitor.respond('POST /api/notifications/test', { results: [{ error }] });
      await click('Send a test to ntfy');
      expect(pageText().includes('Test sent')).toBe(error === null);
    }
  });

  it('the reasons and the delay are saved one change at a time', async ({ monitor }) => {
    const saved = withSettings(monitor, {
      'notify-on': buildSetting(['asks-you']),
      'notify-delay-ms': buildSetting(0),
    });
    await showTab('notifications');
    await click(checkbox(/Failed/));
    await click(checkbox(/Needs you/));
    await click('1m');
    expect(saved).toEqual([
      { 'notify-on': ['asks-you', 'failed'] },
      { 'notify-on': ['failed'] },
      { 'notify-delay-ms': 60_000 },
    ]);
  });
});

describe('phones', () => {
  const TUNNEL = 'https://aep.example';
  const TAILNET = 'https://laptop.ts.net';
  const FORWARDED = 'http://127.0.0.1:9000';
  const CODES = 'POST /api/browser-keys/phone-codes';

  async function showPhones(monitor: FakeMonitor, urls: string[], browserKeys: object[] = []) {
    withSettings(monitor, { 'public-url': buildSetting(urls) });
    monitor.respond('GET /api/tailscale', { installed: true, url: TAILNET });
    monitor.respond('GET /api/browser-keys', { browserKeys, current: 'k1' });
    monitor.respond(CODES, { address: `${TUNNEL}/#code=abc`, expiresAt: NOW + 600_000 });
    await showTab('devices');
  }

  it.for([
    [[], ['PUT /api/tailscale', CODES]],
    [[TUNNEL], [CODES]],
  ] as const)(
    'pairing with the public URLs %j calls %j, and shows the code until it expires',
    async ([urls, routes], { monitor }) => {
      await showPhones(monitor, [...urls]);
      await click('Pair a phone');
      expect(monitor.writes.map(([route]) => route)).toEqual(routes);
      expect(pageText()).toContain('Scan this');
      now.value += 600_000;
      await settle();
      expect(pageText()).not.toContain('Scan this');
    },
  );

  it.for([
    [[TAILNET], ['DELETE /api/tailscale', undefined]],
    [[TUNNEL], [SAVE, { body: { 'public-url': null } }]],
    [
      [FORWARDED, TUNNEL],
      [SAVE, { body: { 'public-url': [FORWARDED] } }],
    ],
  ] as const)('turning off the public URLs %j sends %j', async ([urls, write], { monitor }) => {
    await showPhones(monitor, [...urls]);
    await click('Turn off…');
    expect(monitor.writes).toEqual([]);
    await click('Turn off');
    expect(monitor.writes).toEqual([write]);
  });

  it('turning off leaves no address on, even beside Tailscale', async ({ monitor }) => {
    await showPhones(monitor, [TAILNET, TUNNEL]);
    await click('Turn off…');
    await click('Turn off');
    expect(monitor.writes.map(([route]) => route)).toEqual(['DELETE /api/tailscale', SAVE]);
  });

  it('a used code stays away after its phone is removed', async ({ monitor }) => {
    await showPhones(monitor, [TUNNEL]);
    await click('Pair a phone');
    const phone = { id: 'k2', name: 'Android', origin: TUNNEL, createdAt: NOW, usedAt: NOW };
    for (const browserKeys of [[phone], []]) {
      monitor.respond('GET /api/browser-keys', { browserKeys });
      now.value += 1000;
      await settle(2000);
      expect(pageText().includes('Android')).toBe(browserKeys.length > 0);
      expect(pageText()).not.toContain('Scan this');
    }
  });

  it('Remove revokes the key of that browser, and asks first if it’s this one', async ({
    monitor,
  }) => {
    const keys = [
      { id: 'k1', name: 'Laptop', origin: FORWARDED, createdAt: NOW, usedAt: NOW },
      { id: 'k2', name: 'Android', origin: TUNNEL, createdAt: NOW, usedAt: NOW },
    ];
    await showPhones(monitor, [TUNNEL], keys);
    expect(pageText()).toMatch(/LaptopThis browser.*Androidhttps/);
    await click('Remove Laptop');
    await click('Cancel');
    await click('Remove Android');
    expect(monitor.writes).toEqual([['DELETE /api/browser-keys/{id}', { id: 'k2' }]]);
  });
});

describe('installation', () => {
  it.for([
    [false, 'PUT'],
    [true, 'DELETE'],
  ] as const)(
    'if the login service is installed: %s, its switch sends %s',
    async ([installed, method], { monitor }) => {
      monitor.respond('GET /api/setup/service', { installed, file: '/aepkit.service', text: '' });
      withSettings(monitor, { autostart: buildSetting(installed) });
      await showTab('general');
      await click(checkbox(/Keep aepkit running/));
      expect(monitor.writes).toEqual([
        [`${method} /api/setup/service`, undefined],
        [SAVE, { body: { autostart: !installed } }],
      ]);
    },
  );

  it('without a service manager, agents keep aepkit running', async ({ monitor }) => {
    monitor.respond('GET /api/setup/service', { installed: false, file: '/aepkit.service' });
    withSettings(monitor, { autostart: buildSetting(false) });
    await showTab('general');
    expect(pageText()).not.toContain('when you log in');
    await click(checkbox(/Keep aepkit running/));
    expect(monitor.writes).toEqual([[SAVE, { body: { autostart: true } }]]);
  });

  it('aep is put on the PATH on request', async ({ monitor }) => {
    monitor.respond('GET /api/setup/command', { state: 'missing', file: '/bin/aep' });
    withSettings(monitor, {});
    await showTab('general');
    await click('Install');
    expect(monitor.writes).toEqual([['POST /api/setup/command', undefined]]);
  });

  it('another program named aep is left alone', async ({ monitor }) => {
    monitor.respond('GET /api/setup/command', { state: 'taken', file: '/bin/aep' });
    withSettings(monitor, {});
    await showTab('general');
    expect(pageText()).toContain('already has this name');
    expect(enabledButtons()).not.toContain('Install');
  });
});
