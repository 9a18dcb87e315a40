import { CliError, escapeText, EXIT, findEndpoint, URL_FLAG } from '@aepkit/commands';
import { Command } from '@commander-js/extra-typings';

import { connect } from '../client/api.js';
import type { MonitorContext } from '../context.js';

const AFTER_HELP = `
Turn notifications on in Settings, for your phone, this desktop, ntfy, Slack,
Discord or Telegram. Or add any of these lines to your settings file:

  notify-desktop = true
  notify-ntfy = "https://ntfy.sh/YOUR-SECRET-TOPIC"
  notify-command = ["/path/to/program", "argument"]

For webhooks, quiet hours and buttons that answer, see: aep config list`;

export function testNotificationCommand(context: MonitorContext) {
  return new Command('test-notification')
    .description('Send a test notification through every enabled channel, even in quiet hours.')
    .addHelpText('after', AFTER_HELP)
    .option(...URL_FLAG)
    .action(async (flags) => {
      // Let the monitor send them, since its environment may differ from this terminal's.
      const api = connect(context, await findEndpoint(context, flags), {
        missing: 'cannot notify',
      });
      const { results } = await api.call('POST /api/notifications/test');
      if (results.length === 0) {
        throw new CliError(
          `notifications are off. Add "notify-desktop = true" to ${context.settingsFile}. For other channels, see: aep config test-notification --help`,
        );
      }
      for (const { channel, device, error } of results) {
        const label = device === undefined ? channel : `${channel} to ${device}`;
        await context.print(escapeText(`${label}: ${error ?? 'sent'}`));
      }
      if (results.some(({ error }) => error !== null)) context.exitCode = EXIT.failure;
    });
}
