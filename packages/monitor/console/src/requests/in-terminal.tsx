import { ownString } from '@aepkit/utils';

import { aep } from '../data/aep-command.js';
import { agents, type SessionRequest, sessions } from '../data/live.js';
import { visible } from '../lib/format.js';
import { TerminalButton, useTerminal } from '../steering/terminal.js';
import { CopyCommand } from '../ui/copy-command.js';

/** Says how to get to the terminal of a request that can't be answered or allowed here. */
export function TerminalDirections({ request }: { request: SessionRequest }) {
  const { sessionId } = request;
  const { open, resumeCommand, isInBackground, isLoading, feedback } = useTerminal(sessionId);
  // Other programs may not have a terminal.
  const title = agents.value.get(request.agent)?.title;
  if (title === undefined || isLoading) return null;

  const attachCommand = isInBackground ? resumeCommand : undefined;
  const command = open ? `${aep.value} resume ${sessionId}` : attachCommand;
  if (command === undefined) {
    const folder = sessions.value.get(sessionId)?.folder;
    return (
      <p class="dim">
        {title} is waiting in the window where it was started
        {folder && `, in ${visible(folder)}`}.
      </p>
    );
  }
  return (
    <div class="labeled-command">
      <p class="dim">To get there, run this on the agent’s computer:</p>
      <div class="terminal-command inline">
        <CopyCommand command={command} />
        {open && <TerminalButton class="not-phone" onClick={open} />}
      </div>
      {feedback}
    </div>
  );
}

/** Says which setting, if any, would let the user answer such a request here. */
export function AnswerSetting({ request: { agent, kind } }: { request: SessionRequest }) {
  const info = agents.value.get(agent);
  if (info === undefined) return null;
  if (info.answers === 'never') return <p class="dim">{info.title} only takes answers there.</p>;
  if (info.answers === 'off') {
    return (
      <p class="dim">
        Answering here is turned off, because the <code>hold</code> setting is 0.
      </p>
    );
  }
  const held = ownString(info.heldRequests, kind);
  if (held === undefined) return null;
  return (
    <p class="dim">
      You can answer {held} here while{' '}
      <a class="address" href="settings">
        “Approve from here”
      </a>{' '}
      is on in Settings.
    </p>
  );
}
