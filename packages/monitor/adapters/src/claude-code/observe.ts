// Claude Code keeps a status file for each of its processes. It is not documented, so anything
// unexpected in it means "unknown".
import { type Observation, type Observe, own, ownString, UNKNOWN } from '@aepkit/adapter-kit';
import { defined, isCount, tryParseJson } from '@aepkit/utils';

/** By the `status` of the file. With `shell`, only a command in the background still runs. */
const STATES = new Map<unknown, Observation['state']>([
  ['busy', 'busy'],
  ['waiting', 'waiting'],
  ['idle', 'idle'],
  ['shell', 'idle'],
]);

/** Says what Claude Code does, from its status file. Read by the collector. */
export const observe: Observe = (sources) => {
  const { pid, session } = sources;
  const text = pid === undefined ? undefined : sources.readFile(`sessions/${pid}.json`);
  if (text === undefined) return UNKNOWN;

  const file = tryParseJson(text);
  // After `/clear` or `/resume`, the file is about another session.
  if (ownString(file, 'sessionId') !== session) return UNKNOWN;
  const state = STATES.get(own(file, 'status'));
  const since = own(file, 'statusUpdatedAt');
  if (state === undefined || !isCount(since)) return UNKNOWN;

  const { turn } = sources;
  const promptedAt = own(file, 'promptedAt');
  const isAboutLatestPrompt = isCount(promptedAt) && (turn?.since ?? 0) >= promptedAt;
  const refusal = state === 'idle' && isAboutLatestPrompt ? turn?.refusal : undefined;
  return defined({ state, since, refusal });
};
