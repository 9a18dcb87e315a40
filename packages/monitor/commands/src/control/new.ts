import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { startAndAttach } from './start-agent.js';

export function newCommand(context: MonitorContext) {
  const command = new Command('new')
    .description(
      'Start an agent in this folder and attach to it. It keeps running if you close the window, and aepkit can reply to it and stop it. Needs tmux.',
    )
    .usage('[options] [prompt...] [-- agent flags...]')
    .argument('[prompt...]', 'The first prompt')
    .option('--agent <name>', 'The agent to start (default: ask, if you have several)')
    .addHelpText(
      'after',
      '\nTo get back to it later, run: aep resume\n\nExamples: aep new "Fix the failing cart test"\n          aep new -- --model NAME',
    );
  // Commander drops the `--`, and would add what follows to the prompt.
  let args: readonly string[] = [];
  const parseOptions = command.parseOptions.bind(command);
  command.parseOptions = (words) => {
    const end = words.includes('--') ? words.indexOf('--') : words.length;
    args = words.slice(end + 1);
    return parseOptions(words.slice(0, end));
  };
  command.action(async (words, { agent }) => {
    // This process lasts as long as the session, and every user can read its arguments.
    process.title = 'aep new';
    const prompt = words.length === 0 ? undefined : words.join(' ');
    await startAndAttach(context, { agent, prompt, args, folder: context.cwd() });
  });
  return command;
}
