// Some agents don't report a resumed session until its next prompt. In a private terminal we can
// see that it's open again, so it can be listed and replied to like any other.
import { isConnected } from '@aepkit/agents/hooks';
import { identifyProcess } from '@aepkit/agents/process';
import type { Logger } from '@aepkit/plugin';
import { BoundedMap } from '@aepkit/utils';

import { tryLoadAgent } from '../shared/agents.js';
import type { SessionName } from '../shared/session-name.js';
import {
  findForegroundPid,
  listPrivateTerminals,
  type PrivateTerminal,
  readPrivateTerminal,
} from '../terminal/private-terminal.js';
import { typePrompt } from './first-prompt.js';

const MAX_REMEMBERED = 1000;
/** How long the user has to answer a startup dialog. */
const MAX_WAIT_MS = 600_000;

interface ReopenedDeps {
  readonly data: string;
  readonly reopen: (name: SessionName, process: string) => Promise<void>;
  readonly closing: AbortSignal;
  readonly logger: Logger;
}

/** Returns a function that examines the terminals that have appeared since its last call. */
export function watchReopened(deps: ReopenedDeps): () => Promise<void> {
  const seen = new BoundedMap<true>(MAX_REMEMBERED);
  return async () => {
    const added = await listPrivateTerminals(deps.data, (socket) => seen.get(socket) === true);
    for (const terminal of added) {
      seen.set(terminal.socket, true);
      follow(terminal, deps).catch((err: unknown) => deps.logger.debug({ err }, 'cannot reopen'));
    }
  };
}

async function follow(terminal: PrivateTerminal, { reopen, closing }: ReopenedDeps): Promise<void> {
  const { socket, agent, session, isReported } = terminal;
  if (session === undefined || isReported) return;
  const startup = (await tryLoadAgent(agent))?.startup;
  // Without hooks, it would seem idle whatever it does.
  if (startup === undefined || !(await isConnected(agent))) return;
  const signal = AbortSignal.any([closing, AbortSignal.timeout(MAX_WAIT_MS)]);
  if (!(await typePrompt(socket, startup, { prompt: undefined, signal }))) return;
  const pid = await findForegroundPid(socket);
  if (pid === undefined || (await readPrivateTerminal(socket))?.isReported !== false) return;
  await reopen({ agent, session }, identifyProcess(pid));
}
