import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { startAndAttach } from './start-agent.js';

/** `aep new`. */
export function newCommand(context: MonitorContext) {
  const command = new Command('new')
    .description(
      'Start an agent in this folder and attach to it. It keeps running if you close the window, and aepkit can reply to it and stop it. Needs tmux.',
    )
    .argument('[prompt...]', 'The first prompt')
    .option('--agent <name>', 'The agent to start (default: ask, if you have several)')
    .addHelpText(
      'after',
      '\nTo get back to it later, run: aep resume\n\nExample: aep new "Fix the failing cart test"',
    );
  command.action(async (words, { agent }) => {
    // This process lasts as long as the session, and every user can read its arguments.
    process.title = 'aep new';
    const prompt = words.length === 0 ? undefined : words.join(' ');
    await startAndAttach(context, { agent, prompt, folder: context.cwd() });
  });
  return command;
}
