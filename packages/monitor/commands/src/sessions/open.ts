import { spawnSync } from 'node:child_process';

import { isKeyless } from '@aepkit/access/principal';
import { resumeCommand } from '@aepkit/agents';
import type { Session } from '@aepkit/api';
import { CliError, escapeText, EXIT, type FlagsOf, oneLine, URL_FLAG } from '@aepkit/commands';
import { Command } from '@commander-js/extra-typings';

import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';

/** `aep open`. */
export function openCommand(context: MonitorContext) {
  const command = new Command('open')
    .description('Go to the tmux pane of a session, or print the command that resumes it.')
    .argument('<session>', 'Id of the session, or its first characters')
    .option('--print', 'Only print the resume command')
    .option(...URL_FLAG)
    .addHelpText('after', '\nExamples: aep open 3f2a\n          eval "$(aep open 3f2a --print)"');
  command.action((id, flags) => open(context, id, flags));
  return command;
}

async function open(
  context: MonitorContext,
  id: string,
  flags: FlagsOf<typeof openCommand>,
): Promise<void> {
  const history = new HistoryClient(context, flags);
  const [session] = await history.find(id);
  // The terminals of a collector elsewhere are not those of this machine.
  const isOwn = (flags.url ?? context.variable('AEP_URL')) === undefined && !history.isOffline;
  if (flags.print !== true && isOwn && (await goToTerminal(context, history, session))) return;

  const command = isKeyless(session.sender) ? undefined : await resumeCommand(session);
  if (command === undefined) {
    const place = session.folder === null ? '' : ` in ${session.folder}`;
    throw new CliError(oneLine(`aepkit has no resume command for ${session.session}${place}`));
  }
  if (flags.print !== true) {
    context.say(
      session.state === 'ended'
        ? 'This session has ended. To resume it, run:'
        : 'aepkit does not know the terminal of this session. If its agent has ended, run:',
    );
  }
  await context.print(command);
}

/** Returns false if the agent does not run in tmux. */
async function goToTerminal(
  context: MonitorContext,
  history: HistoryClient,
  { sessionId }: Session,
): Promise<boolean> {
  const { terminal } = await history.call('GET /api/sessions/{sessionId}/terminal', { sessionId });
  if (terminal === null) return false;

  if (context.stdin.isTTY && context.variable('TMUX') === undefined) {
    const args = ['-S', terminal.socket, 'attach', '-t', terminal.pane];
    context.exitCode = spawnSync('tmux', args, { stdio: 'inherit' }).status ?? EXIT.failure;
    return true;
  }

  const { shown, attachCommand } = await history.call(
    'POST /api/sessions/{sessionId}/terminal/focus',
    { sessionId },
  );
  if (shown) {
    context.say(`tmux shows ${oneLine(terminal.name)}.`);
  } else {
    context.say(`The agent runs in ${oneLine(terminal.name)}. In a terminal outside of tmux, run:`);
    await context.print(escapeText(attachCommand));
  }
  return true;
}
