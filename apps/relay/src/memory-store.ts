import { integer, string } from '@aepkit/config';
import { defineStore } from '@aepkit/endpoint';
import { createId } from '@aepkit/envelope';
import { memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';

/** Keeps the latest Events in memory. */
export const memoryStore = defineStore({
  settings: {
    buffer: integer({
      default: 10_000,
      min: 1,
      unit: 'Events',
      help: 'How much of each session a client can catch up on after a break.',
    }),
    'buffer-bytes': integer({
      default: 268_435_456,
      min: 1_048_576,
      max: 1_099_511_627_776,
      unit: 'bytes',
      help: 'Memory for all stored Events together.',
    }),
    sessions: integer({
      default: 1000,
      min: 1,
      max: 10_000_000,
      help: 'Maximum number of stored sessions. A new one replaces the one that was silent for longest.',
    }),
    'owner-token': string({
      env: 'AEP_OWNER_TOKEN_FILE',
      help: 'File for a token that the relay creates at each start. It lets you, the owner, send commands to agents.',
    }),
  },
  tokenFiles: (values) => ({ ownerToken: values['owner-token'] }),
  open({ buffer, sessions, 'buffer-bytes': bytes }) {
    // By default the buffer copies each text, because a slice of a batch would keep the whole batch
    // in memory. Our bindings decode each Event separately.
    const events = new ReplayBuffer({ perSession: buffer, sessions, bytes, copy: false });
    return { id: createId(), events: memoryLog(events), sessions };
  },
});
