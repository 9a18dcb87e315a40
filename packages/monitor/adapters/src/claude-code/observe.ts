// Claude Code keeps a status file for each process. It's undocumented, so anything unexpected means
// "unknown".
import { defined, isCount, tryParseJson } from '@aepkit/utils';

import { type Observation, type Observe, own, ownCount, ownString, UNKNOWN } from '../kit/index.js';

/** Keyed by the file's `status`. `shell` means that only a background command is running. */
const STATES = new Map<unknown, Observation['state']>([
  ['busy', 'busy'],
  ['waiting', 'waiting'],
  ['idle', 'idle'],
  ['shell', 'idle'],
]);

/** Reads Claude Code's state from its status file. */
export const observe: Observe = (sources) => {
  const { pid, session } = sources;
  const text = pid === undefined ? undefined : sources.readFile(`sessions/${pid}.json`);
  if (text === undefined) return UNKNOWN;

  const file = tryParseJson(text);
  // After `/clear` or `/resume`, the file describes a different session.
  if (ownString(file, 'sessionId') !== session) return UNKNOWN;
  // "← for agents" continues the conversation in a job, and this process can then show any job.
  if (ownString(file, 'parkedJobId') !== undefined) {
    return { state: 'gone', since: ownCount(file, 'updatedAt'), hasMoved: true };
  }
  const state = STATES.get(own(file, 'status'));
  const since = own(file, 'statusUpdatedAt');
  if (state === undefined || !isCount(since)) return UNKNOWN;

  const { turn } = sources;
  const promptedAt = own(file, 'promptedAt');
  const isAboutLatestPrompt = isCount(promptedAt) && (turn?.since ?? 0) >= promptedAt;
  const refusal = state === 'idle' && isAboutLatestPrompt ? turn?.refusal : undefined;
  const isInBackground = own(file, 'kind') === 'bg' || undefined;
  return defined({ state, since, refusal, isInBackground });
};
