// The part of `aep emit` that sends a command, which needs a duplex connection (AEP-0004 §4.1).
import { type CommandRequest, createDispatcher } from '@aepkit/client/control';
import { RESPOND } from '@aepkit/client/internal/control';
import { defined } from '@aepkit/utils';

import { CliError, EXIT } from '../command.js';
import type { Context } from '../context.js';
import { type EndpointFlags, findEndpoint } from '../endpoint.js';
import { CLI_AUTHOR, openLink, outcomeText } from './control-link.js';

/**
 * Sends a command, and waits for the agent's ack.
 *
 * @throws {@link CliError} unless the agent accepts it
 */
export async function sendCommand(
  context: Context,
  type: string,
  request: CommandRequest,
  flags: EndpointFlags & { readonly dryRun?: boolean },
): Promise<void> {
  const { session, subject } = request;
  // An answer is caused by its request (AEP-0004 §5).
  const command = defined({ ...request, cause: type === RESPOND ? subject : undefined });

  // A draft finds mistakes before there's a connection.
  const drafts = createDispatcher(CLI_AUTHOR);
  const { wire } = drafts.command(type, command);
  drafts.close();
  if (flags.dryRun === true) {
    await context.print(wire.json);
    return;
  }

  const endpoint = await findEndpoint(context, flags);
  await using link = await openLink(context, endpoint, { filter: { session } });
  const { outcome } = await link.send(session, (dispatcher, window) =>
    dispatcher.command(type, { ...command, ...window }),
  );
  if (outcome.type !== 'accepted') {
    const exitCode = outcome.type === 'timeout' ? EXIT.timeout : EXIT.rejected;
    throw new CliError(outcomeText(outcome), exitCode);
  }
  context.say('The agent accepted the command.');
}
