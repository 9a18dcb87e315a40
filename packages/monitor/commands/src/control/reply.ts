import { randomUUID } from 'node:crypto';
import { buffer } from 'node:stream/consumers';

import { CliError, escapeText, EXIT, type FlagsOf, URL_FLAG, UsageError } from '@aepkit/commands';
import type { Reply, ReplyObstacle } from '@aepkit/model/api';
import { delay, systemTimers } from '@aepkit/utils';
import { decodeTextFile } from '@aepkit/utils/files';
import { Command } from '@commander-js/extra-typings';

import { HistoryClient } from '../client/history-client.js';
import { hasTerminal, type MonitorContext } from '../context.js';
import { askText } from '../prompts.js';
import { askForSession } from '../sessions/named-session.js';
import { SESSION_HELP } from '../sessions/pick-session.js';

const REPLIES = 'GET /api/sessions/{sessionId}/replies';
const POLL_INTERVAL_MS = 300;

export function replyCommand(context: MonitorContext) {
  const command = new Command('reply')
    .description(
      "Send an agent its next prompt. If it's still working, the prompt is sent when the turn ends.",
    )
    .argument('[session]', SESSION_HELP)
    .argument('[text...]', 'The prompt, or - to read it from standard input')
    .option('--wait', "If the reply is queued, wait until it's delivered")
    .option('--take-back', 'Remove the reply from the queue and print it')
    .option(...URL_FLAG)
    .addHelpText(
      'after',
      '\nReplies are off until you turn them on in Settings, or set replies = true.\n\nExample: aep reply 1281 "Yes, go ahead"',
    );
  command.action((name, words, flags) => sendReply(context, name, words, flags));
  return command;
}

type ReplyFlags = FlagsOf<typeof replyCommand>;

async function sendReply(
  context: MonitorContext,
  name: string | undefined,
  words: readonly string[],
  flags: ReplyFlags,
): Promise<void> {
  const problem = 'name the session that you want to reply to';
  const id = name ?? (await askForSession(context, flags, problem, { current: true }));
  const providedText = await readReply(context, words, flags);
  const history = new HistoryClient(context, flags);
  const [{ sessionId, continuedIn }] = await history.find(id);
  if (history.isOffline) {
    throw new CliError('a reply needs a running monitor. Start it with: aep monitor start');
  }

  const state = await history.call(REPLIES, { sessionId });
  if (flags.takeBack === true) {
    await withdrawReply(context, history, sessionId, state.latest);
    return;
  }

  // Check this before prompting, so that nobody writes a reply that can't be sent.
  if (state.obstacle?.code === 'ended' && continuedIn !== undefined) {
    const next = continuedIn.sessionId;
    const reason = `This conversation continues in session ${next}. To open it, run: aep resume ${next}`;
    throw new CliError(`not sent: ${reason}`, EXIT.rejected);
  }
  if (state.channel === null) throw notSentError(state.obstacle);
  const text = providedText ?? (await askText(context, 'Your reply'));
  const after = state.latest?.id ?? null;
  const body = { id: randomUUID(), text, turn: state.turn, after };
  await history.call('POST /api/sessions/{sessionId}/replies', { sessionId, body });
  if (state.channel.when === 'after-turn') {
    context.say(
      `Queued until this turn ends. To remove it from the queue, run: aep reply ${sessionId} --take-back`,
    );
    if (flags.wait !== true) return;
  }
  await waitForDelivery(history, sessionId, body.id);
  context.say('Delivered.');
}

/** Returns undefined if the user should be prompted for the text. */
async function readReply(
  context: MonitorContext,
  words: readonly string[],
  { takeBack }: ReplyFlags,
) {
  const hasText = words.length > 0;
  const isWithdrawing = takeBack === true;
  if (!hasText && !isWithdrawing && hasTerminal(context)) return undefined;
  if (hasText === isWithdrawing) {
    throw new UsageError('pass either the text of your reply or --take-back');
  }
  const text = words.join(' ');
  return text === '-' ? decodeTextFile(await buffer(context.stdin), 'standard input') : text;
}

async function waitForDelivery(history: HistoryClient, sessionId: number, id: string) {
  for (;;) {
    const { latest } = await history.call(REPLIES, { sessionId });
    if (latest?.id !== id) throw new CliError('not confirmed: a newer reply has replaced it');
    if (latest.state === 'arrived') return;
    if (latest.state === 'not-sent') throw notSentError(latest.obstacle);
    if (latest.state === 'taken-back') {
      throw new CliError('the reply was removed from the queue', EXIT.rejected);
    }
    if (latest.state === 'unconfirmed') {
      throw new CliError(
        'not confirmed, but it may still arrive. Check the terminal before you send it again',
      );
    }
    await delay(systemTimers, POLL_INTERVAL_MS);
  }
}

async function withdrawReply(
  context: MonitorContext,
  history: HistoryClient,
  sessionId: number,
  latest: Reply | null,
) {
  if (latest?.state !== 'queued' && latest?.state !== 'not-sent') {
    throw new CliError('no reply is queued for this session', EXIT.rejected);
  }
  const input = { sessionId, id: latest.id };
  const { text } = await history.call('DELETE /api/sessions/{sessionId}/replies/{id}', input);
  if (text !== null) await context.print(text.split('\n').map(escapeText).join('\n'));
}

function notSentError(obstacle: ReplyObstacle | null): CliError {
  const isOff = obstacle?.code === 'replies-off';
  const advice = isOff ? ' Turn them on in Settings: aep open' : '';
  const reason = obstacle?.message ?? "this session can't take a reply right now";
  return new CliError(`not sent: ${reason}${advice}`, EXIT.rejected);
}
