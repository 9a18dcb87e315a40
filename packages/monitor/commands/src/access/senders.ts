import { clientCommand, clipOrPad, escapeText, findEndpoint } from '@aepkit/commands';
import { formatTime } from '@aepkit/model/activity';
import type { SenderInfo } from '@aepkit/model/api';
import { defined, formatCount } from '@aepkit/utils';

import { connect } from '../client/api.js';
import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';

export function listSendersCommand(context: MonitorContext) {
  return clientCommand('senders')
    .description('List who has sent sessions: you, tokens, and programs without a key.')
    .action(async (flags) => {
      const { senders } = await new HistoryClient(context, flags).call('GET /api/senders', {});
      const activeSenders = senders.filter(({ sessions }) => sessions > 0);
      if (flags.json === true) {
        await context.print(activeSenders.map((each) => JSON.stringify(each)));
        return;
      }
      if (activeSenders.length === 0) {
        context.say('no sessions yet. To import past ones, run: aep history import --from all');
      }
      const width = Math.max(...activeSenders.map((each) => formatSender(each).length));
      await context.print(
        activeSenders.map(
          (each) => `${clipOrPad(formatSender(each), width)}  ${formatUsage(each)}`,
        ),
      );
    });
}

export function moveCommand(context: MonitorContext) {
  return clientCommand('move')
    .description(
      'Transfer sessions to another token. From then on, only that token can add to them.',
    )
    .argument('<from>', 'Their current sender, as shown by aep access list senders')
    .argument('<to>', "A token's name, or owner")
    .option('--session <session...>', 'Only these sessions (full ids)')
    .addHelpText('after', '\nExample: aep access move kim-old-laptop kim-laptop')
    .action(async (from, to, flags) => {
      const api = connect(context, await findEndpoint(context, flags), {
        missing: "can't move sessions",
      });
      const body = defined({ from, to, sessions: flags.session });
      const result = await api.call('POST /api/senders/move', { body });
      const text = `Moved ${formatCount(result.sessions, 'session')} to ${escapeText(to)}.`;
      await context.print(flags.json === true ? JSON.stringify(result) : text);
    });
}

function formatSender({ sender, person }: SenderInfo): string {
  return escapeText(person === null ? sender : `${sender} (${person})`);
}

function formatUsage({ sessions, bytes, arrivedAt }: SenderInfo): string {
  const size = `${(bytes / 1024 ** 2).toFixed(1)} MB`;
  return `${formatCount(sessions, 'session')}, ${size}, last Event ${formatTime(arrivedAt ?? 0, Date.now())}`;
}
