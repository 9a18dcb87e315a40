import { fakeService, startPlugins } from '@aepkit/endpoint/testing';
import { ALTERNATIVES, apiPlugin } from '@aepkit/plugin-core';
import { DATA_FOLDER, HISTORY } from '@aepkit/storage';
import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { launchPlugin } from '../../src/launch/plugin.js';
import { REOPEN_SESSION } from '../../src/session/services.js';
import { SESSIONS } from '../../src/session/sessions.js';
import { FIND_TERMINAL } from '../../src/terminal/index.js';
import { createSessions } from '../fakes.js';

it.for([
  [{}, 1],
  [{ store: 'postgres://db/aep' }, 0],
] as const)(
  'with the settings %j, %d sources of handoff suggestions are set',
  async ([settings, count]) => {
    await using dir = await tempDir();
    const setAlternatives = vi.fn();
    await using _ = await startPlugins(
      [
        apiPlugin,
        fakeService(HISTORY, {}),
        fakeService(DATA_FOLDER, dir.path),
        fakeService(SESSIONS, createSessions()),
        fakeService(FIND_TERMINAL, vi.fn()),
        fakeService(REOPEN_SESSION, undefined),
        fakeService(ALTERNATIVES, setAlternatives),
        launchPlugin,
      ],
      { settings },
    );
    expect(setAlternatives).toHaveBeenCalledTimes(count);
  },
);
