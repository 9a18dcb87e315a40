import { readFile, writeFile } from 'node:fs/promises';

import { endpointSettings, resolveSettings } from '@aepkit/config';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { afterEach, expect, it, vi } from 'vitest';

import { createChannels } from '../../src/notify/channels.js';
import { createMessage } from '../../src/notify/message.js';
import { type NotifyValues, settings } from '../../src/notify/settings.js';

const DEFAULTS = resolveSettings({ ...endpointSettings, ...settings }).values as NotifyValues;

afterEach(() => {
  vi.unstubAllEnvs();
});

it.each([
  ['linux', 'notify-send'],
  ['darwin', 'osascript'],
  ['win32', 'powershell.exe'],
] as const)(
  'the desktop program gets words of agents as data, and no token: %s',
  async (platform, program) => {
    needs('sh');
    await using home = await tempDir();
    await writeFile(
      home.file(program),
      '#!/bin/sh\nprintf "%s\\n" "$*" "$NOTIFY_TITLE$AEP_TOKEN" > "$0.out"\n',
      { mode: 0o755 },
    );
    vi.stubEnv('HOME', home.path);
    vi.stubEnv('PATH', home.path);
    vi.stubEnv('AEP_TOKEN', 'secret');
    const [desktop] = createChannels({ ...DEFAULTS, 'notify-desktop': true }, platform);
    await desktop?.send(
      { ...createMessage('test', '-u "$(evil)', '<b>\\074'), text: 'content' },
      new AbortController().signal,
    );
    const [args, title] = (await readFile(home.file(`${program}.out`), 'utf8')).split('\n');
    expect(title).toBe('-u "$(evil)');
    expect(args).toEqual(
      platform === 'linux'
        ? '--app-name=aepkit -- -u "$(evil) &lt;b&gt;\\\\074'
        : expect.not.stringContaining('evil'),
    );
  },
);
