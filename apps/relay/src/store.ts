import { integer, string } from '@aepkit/config';
import { bufferSettings, lockSetting } from '@aepkit/config/internal';
import { defineStore } from '@aepkit/endpoint';
import { createId } from '@aepkit/envelope';
import { memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';

/** Keeps the latest Events of each session in memory. */
export const relayStore = defineStore({
  settings: {
    ...bufferSettings,
    sessions: integer({
      defaultText: 'no limit',
      min: 1,
      max: 10_000_000,
      help: 'Maximum number of sessions. The least recently active is evicted first.',
    }),
    'owner-token': string({
      path: true,
      env: 'AEP_OWNER_TOKEN_FILE',
      help: 'Where to write the owner token, which is regenerated at each start and lets you send commands to agents.',
    }),
    // An unknown variable would be ignored, and its author would learn of that at the next restart.
    store: lockSetting(
      string({ help: 'Refused, since only a collector stores Events.' }),
      'a relay keeps Events only in memory. To store them, run a collector instead: aep collector, or aep-collector from @aepkit/collector',
    ),
  },
  tokenFiles: (values) => ({ ownerToken: values['owner-token'] }),
  open({ buffer: perSession, 'buffer-bytes': maxBytes, sessions: maxSessions }) {
    // Our bindings decode each Event separately, so no text keeps a whole batch in memory.
    const buffer = new ReplayBuffer({ perSession, maxBytes, maxSessions, copy: false });
    return { id: createId(), events: memoryLog(buffer) };
  },
});
