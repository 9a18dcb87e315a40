// @vitest-environment happy-dom
import type { SettingState } from '@aepkit/api';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { screen } from '@testing-library/dom';
import { describe, expect, vi } from 'vitest';

import { DAY_MS } from '../../src/format.js';
import { now } from '../../src/live.js';
import { AddCommand } from '../../src/setup/add-command.js';
import { CaptureLevel } from '../../src/setup/capture.js';
import { Guardrails } from '../../src/setup/guardrails.js';
import { ImportHistory } from '../../src/setup/import-history.js';
import { KeepRunning } from '../../src/setup/keep-running.js';
import { Notifications } from '../../src/setup/notifications.js';
import { Phone } from '../../src/setup/phone.js';
import { OtherPlugins } from '../../src/setup/plugins.js';
import { Replies } from '../../src/setup/replies.js';
import { Retention } from '../../src/setup/retention.js';
import { Setup } from '../../src/setup/setup.js';
import { settingStates } from '../../src/setup/values.js';
import { buildSetting, NOW } from './support/builders.js';
import {
  alertText,
  button,
  click,
  enabledButtons,
  type FakeCollector,
  it,
  pageText,
  settle,
  show,
  type,
} from './support/fixtures.js';

skipUnless(hasChromium, NO_CHROMIUM);

vi.mock('../../src/browser-key.js', () => import('./support/browser-key.js'));

const SAVE = 'PUT /api/settings';

/** Gives the collector these settings. Returns the list of changes that it has applied. */
function withSettings(collector: FakeCollector, settings: Record<string, SettingState>): unknown[] {
  const saved: unknown[] = [];
  settingStates.value = settings;
  collector.respond('GET /api/settings', { settings });
  collector.respond(SAVE, ({ body }: { body: Record<string, SettingState['value']> }) => {
    saved.push(body);
    const changed = Object.entries(body).map(([key, value]) => [key, buildSetting(value)] as const);
    return { settings: { ...settingStates.value, ...Object.fromEntries(changed) } };
  });
  return saved;
}

const checkbox = (name: RegExp) => screen.getByRole<HTMLInputElement>('checkbox', { name });
const radio = (name: RegExp) => screen.getByRole<HTMLInputElement>('radio', { name });

describe('switches and fields', () => {
  it('a field shows the value in force, and is empty if that means off', async ({ collector }) => {
    withSettings(collector, { 'keep-days': buildSetting(7), 'keep-mb': buildSetting(0) });
    await show(Retention, {});
    expect(screen.getAllByRole<HTMLInputElement>('textbox').map(({ value }) => value)).toEqual([
      '7',
      '',
    ]);
  });

  it.for([
    ['replies', Replies, /Allow replies/],
    ['autostart', KeepRunning, /with your agents/],
    ['notify-text', Notifications, /Add the command/],
  ] as const)(
    'the switch for %s turns it on and off',
    async ([key, step, label], { collector }) => {
      const saved = withSettings(collector, { [key]: buildSetting(false) });
      await show(step, {});
      await click(checkbox(label));
      await click(checkbox(label));
      expect(saved).toEqual([{ [key]: true }, { [key]: false }]);
    },
  );

  it('a switch that the collector refuses stays off, and says why', async ({ collector }) => {
    withSettings(collector, { replies: buildSetting(false) });
    collector.refuse(SAVE, 'the file is read-only');
    await show(Replies, {});
    await click(checkbox(/Allow replies/));
    expect(alertText()).toMatch(/^The file is read-only/);
    expect(checkbox(/Allow replies/).checked).toBe(false);
  });

  it.for([
    ['guardrail-failures', Guardrails, /same call fails/],
    ['guardrail-turn-usd', Guardrails, /one turn costs/],
    ['guardrail-day-usd', Guardrails, /in one day/],
    ['keep-days', Retention, /Keep a session for/],
    ['keep-mb', Retention, /Keep at most/],
  ] as const)(
    'the field for %s saves that setting, only on Save',
    async ([key, step, label], { collector }) => {
      const saved = withSettings(collector, { [key]: buildSetting(0) });
      await show(step, {});
      await type(label, '5');
      expect(saved).toEqual([]);
      await click('Save');
      expect(saved).toEqual([{ [key]: 5 }]);
      expect(enabledButtons()).not.toContain('Save');
    },
  );

  it.for([
    [1, ' 2.5 ', 2.5],
    [1, '0', 0],
    [1, 'soon', 'soon'],
    [1, ' ', null],
    ['text', '007', '007'],
    [['a'], 'a, b', ['a', 'b']],
  ] as const)(
    'a field with %j saves the input "%s" as %j',
    async ([value, input, expected], { collector }) => {
      const saved = withSettings(collector, { volume: buildSetting(value, { plugin: 'bell' }) });
      await show(OtherPlugins, {});
      await type(/volume/, input);
      await click('Save');
      expect(saved).toEqual([{ volume: expected }]);
    },
  );

  it.for([
    ['flag', true],
    ['environment', true],
    ['file', false],
    ['default', false],
  ] as const)(
    'a field whose value has the origin %s is locked: %s',
    async ([origin, isLocked], { collector }) => {
      withSettings(collector, { 'keep-days': buildSetting(7, { origin }) });
      await show(Retention, {});
      expect(screen.getByRole<HTMLInputElement>('textbox').disabled).toBe(isLocked);
    },
  );
});

describe('the capture level', () => {
  it.for([
    [/^Readable/, 'redacted'],
    [/^Names and numbers/, 'default'],
    [/^Everything/, 'full'],
  ] as const)(
    'the first choice of %s is saved as %s once it is confirmed',
    async ([label, capture], { collector }) => {
      const saved = withSettings(collector, {});
      await show(CaptureLevel, { choice: buildSetting('default', { origin: 'default' }) });
      expect(radio(/^Readable/).checked).toBe(true);
      await click(radio(label));
      expect(saved).toEqual([]);
      await click('Confirm this choice');
      expect(saved).toEqual([{ capture }]);
    },
  );

  it('a later choice is saved at once, and a refused one shows the level in force', async ({
    collector,
  }) => {
    collector.refuse(SAVE, 'the file is read-only');
    await show(CaptureLevel, { choice: buildSetting('full') });
    await click(radio(/^Readable/));
    expect(collector.writes).toEqual([[SAVE, { body: { capture: 'redacted' } }]]);
    expect(radio(/^Everything/).checked).toBe(true);
  });
});

describe('the history', () => {
  it('old sessions are deleted only with a limit, and after a confirmation', async ({
    collector,
  }) => {
    withSettings(collector, { 'keep-days': buildSetting(0), 'keep-mb': buildSetting(0) });
    collector.respond('POST /api/prune', { sessions: 2 });
    await show(Retention, {});
    expect(enabledButtons()).toEqual([]);

    withSettings(collector, { 'keep-days': buildSetting(0), 'keep-mb': buildSetting(100) });
    await settle();
    await click('Apply the limits now');
    await click('Cancel');
    expect(collector.writes).toEqual([]);
    await click('Apply the limits now');
    await click('Delete');
    expect(collector.writes).toEqual([['POST /api/prune', undefined]]);
    expect(pageText()).toContain('Deleted 2 sessions.');
  });

  const TRANSCRIPTS = { agents: [{ files: 2, newFiles: 2, since: NOW }] };

  it.for([
    [/^Last 30 days/, { since: NOW - 30 * DAY_MS }],
    [/^Everything/, {}],
  ] as const)('an import of %s asks for %j', async ([label, body], { collector }) => {
    collector.respond('GET /api/transcripts', TRANSCRIPTS);
    await show(ImportHistory, { mayStart: true });
    await click(radio(label));
    await click('Bring them in');
    expect(collector.writes).toEqual([['POST /api/import', { body }]]);
  });

  it.for([
    ['default', false],
    ['file', true],
  ] as const)(
    'if the capture level has the origin %s, an import can start: %s',
    async ([origin, mayStart], { collector }) => {
      withSettings(collector, { capture: buildSetting('default', { origin }) });
      collector.respond('GET /api/setup', { agents: [] });
      collector.respond('GET /api/transcripts', TRANSCRIPTS);
      await show(Setup, {});
      expect(!button('Bring them in').disabled).toBe(mayStart);
    },
  );

  it('a running import can be stopped', async ({ collector }) => {
    collector.respond('GET /api/import', {
      import: { state: 'running', bytes: 2, bytesDone: 1, files: 2, filesDone: 1, sessions: 1 },
    });
    await show(ImportHistory, { mayStart: true });
    await click('Stop');
    expect(collector.writes).toEqual([['DELETE /api/import', undefined]]);
  });
});

describe('notifications', () => {
  const TEST = 'POST /api/notifications/test';

  it('a new ntfy topic clears the old token, and is tested after it is saved', async ({
    collector,
  }) => {
    withSettings(collector, {});
    collector.respond(TEST, { results: [{ error: null }] });
    await show(Notifications, {});
    await click('Set up ntfy');
    await type('URL of the topic', ' https://ntfy.example/a ');
    await click('Save and send a test');
    expect(collector.writes).toEqual([
      [SAVE, { body: { 'notify-ntfy': 'https://ntfy.example/a', 'notify-ntfy-token': null } }],
      [TEST, { channel: 'ntfy' }],
    ]);
  });

  it('turning a channel off removes all of its secrets', async ({ collector }) => {
    const saved = withSettings(collector, {
      'notify-telegram-token': buildSetting(null, { isSecret: true }),
    });
    await show(Notifications, {});
    await click('Turn off Telegram');
    expect(saved).toEqual([{ 'notify-telegram-token': null, 'notify-telegram-chat': null }]);
  });

  it.for([
    [[{ error: null }], 'A test is on its way'],
    [[{ error: null }, { error: 'no display' }], 'The test has failed: no display'],
    [[], 'The test has failed'],
  ] as const)(
    'a desktop test with the results %j says "%s"',
    async ([results, text], { collector }) => {
      const saved = withSettings(collector, {});
      collector.respond(TEST, { results });
      await show(Notifications, {});
      await click('Set up This desktop');
      expect(saved).toEqual([{ 'notify-desktop': true }]);
      expect(pageText()).toContain(text);
    },
  );

  it('the reasons and the delay are saved one change at a time', async ({ collector }) => {
    const saved = withSettings(collector, { 'notify-on': buildSetting(['asks-you']) });
    await show(Notifications, {});
    await click(checkbox(/Failed/));
    await click(checkbox(/Asks you/));
    await click('1 min');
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

  async function showPhones(collector: FakeCollector, urls: string[], browserKeys: object[] = []) {
    withSettings(collector, { 'public-url': buildSetting(urls) });
    collector.respond('GET /api/tailscale', { installed: true, url: TAILNET });
    collector.respond('GET /api/browser-keys', { browserKeys });
    collector.respond(CODES, { address: `${TUNNEL}/#code=abc`, expiresAt: NOW + 600_000 });
    await show(Phone, {});
  }

  it.for([
    [[], ['PUT /api/tailscale', CODES]],
    [[TUNNEL], [CODES]],
  ] as const)(
    'pairing with the public URLs %j calls %j, and shows the code until it expires',
    async ([urls, routes], { collector }) => {
      await showPhones(collector, [...urls]);
      await click('Pair a phone');
      expect(collector.writes.map(([route]) => route)).toEqual(routes);
      expect(pageText()).toContain('Scan the code');
      now.value += 600_000;
      await settle();
      expect(pageText()).not.toContain('Scan the code');
    },
  );

  it.for([
    [[TAILNET], ['DELETE /api/tailscale', undefined]],
    [[TUNNEL], [SAVE, { body: { 'public-url': null } }]],
    [
      [FORWARDED, TUNNEL],
      [SAVE, { body: { 'public-url': [FORWARDED] } }],
    ],
  ] as const)('turning off the public URLs %j sends %j', async ([urls, write], { collector }) => {
    await showPhones(collector, [...urls]);
    await click('Turn off the access for phones');
    expect(collector.writes).toEqual([write]);
  });

  it('Remove revokes the key of that phone, and local browsers are not listed', async ({
    collector,
  }) => {
    const keys = [
      { id: 'k1', name: 'Laptop', origin: FORWARDED, createdAt: NOW },
      { id: 'k2', name: 'Android', origin: TUNNEL, createdAt: NOW },
    ];
    await showPhones(collector, [TUNNEL], keys);
    await click(/^Remove/);
    expect(collector.writes).toEqual([['DELETE /api/browser-keys/{id}', { id: 'k2' }]]);
  });
});

describe('installation', () => {
  it.for([
    [false, 'PUT'],
    [true, 'DELETE'],
  ] as const)(
    'if the login service is installed: %s, its switch sends %s',
    async ([installed, method], { collector }) => {
      collector.respond('GET /api/setup/service', { installed, file: '/aepkit.service' });
      await show(KeepRunning, {});
      await click(checkbox(/when you log in/));
      expect(collector.writes).toEqual([[`${method} /api/setup/service`, undefined]]);
    },
  );

  it('aep is put on the PATH on request', async ({ collector }) => {
    collector.respond('GET /api/setup/command', { state: 'missing', file: '/bin/aep' });
    await show(AddCommand, {});
    await click('Put it on the PATH');
    expect(collector.writes).toEqual([['POST /api/setup/command', undefined]]);
  });

  it('another program named aep is left alone', async ({ collector }) => {
    collector.respond('GET /api/setup/command', { state: 'taken', file: '/bin/aep' });
    await show(AddCommand, {});
    expect(pageText()).toContain('Another program has this name');
    expect(enabledButtons()).toEqual([]);
  });
});
