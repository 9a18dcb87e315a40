import type { SocketStatus } from '@aepkit/client';
import { type EndpointFlags, findEndpoint } from '@aepkit/commands';
import { checkOpen } from '@aepkit/commands/control';
import { type CommandHandler, createEmitter, type Session } from '@aepkit/emitter';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { createId } from '@aepkit/envelope';
import type { PayloadOf } from '@aepkit/taxonomy';
import { defined } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';

const AGENT = 'aep-demo';
const ACCEPTS = ['control.attention.respond', 'control.cancel', 'control.pause', 'control.resume'];

/** Questions of the demo agent, in this order. */
const QUESTIONS: readonly {
  readonly subject: string;
  readonly hint: string;
  readonly data: PayloadOf<'attention.requested'>;
}[] = [
  {
    subject: 'Bash',
    hint: '--option allow',
    data: {
      kind: 'permission',
      prompt: 'Permission requested: Bash — rm -r build (clear old output)',
      options: [
        { id: 'allow', label: 'Allow' },
        { id: 'deny', label: 'Deny' },
      ],
    },
  },
  {
    subject: 'name',
    hint: '--text Ada',
    data: { kind: 'input', prompt: 'Which name should the branch have?' },
  },
  {
    subject: 'release',
    hint: `--values '{"target":"beta"}'`,
    data: {
      kind: 'form',
      prompt: 'Where should the release go?',
      fields: [
        {
          id: 'target',
          type: 'select',
          label: 'Target',
          required: true,
          choices: [
            { id: 'beta', label: 'Beta' },
            { id: 'stable', label: 'Stable' },
          ],
        },
        { id: 'notify', type: 'boolean', label: 'Tell everybody?' },
        { id: 'note', type: 'string', label: 'Note' },
      ],
    },
  },
];

/** Maximum time to send the last Events, in milliseconds. */
const CLOSE_TIMEOUT_MS = 3000;

/**
 * Plays an agent that asks questions and obeys commands, to try `aep inbox`, `stop`,
 * `pause` and `resume`. It has one turn.
 */
export async function playInteractiveAgent(
  context: MonitorContext,
  flags: EndpointFlags,
): Promise<void> {
  const endpoint = await findEndpoint(context, flags);
  const status = Promise.withResolvers<SocketStatus>();
  const run = createId();
  const ended = Promise.withResolvers<undefined>();
  const questions = QUESTIONS.values();
  /** Id of the open question. Undefined after the end. */
  let asked: string | undefined;

  function askNext(session: Session): void {
    const question = questions.next().value;
    if (question === undefined) {
      session.emit('run.finished', { run });
      end(session, 'normal');
    } else {
      asked = session.emit('attention.requested', {
        subject: question.subject,
        run,
        severity: 'notice',
        data: { ...question.data, respond_via: ['control'] },
      });
      context.say(`${question.subject}: aep inbox answer ${asked} ${question.hint}`);
    }
  }

  function cancel(session: Session, by: 'control' | 'user'): void {
    if (asked === undefined) return;
    // After a command, the emitter names that as the cause. After Ctrl-C there is no command.
    const cause = by === 'user' ? asked : undefined;
    session.emit('attention.resolved', {
      subject: asked,
      run,
      ...defined({ cause }),
      data: { resolution: 'dismissed' },
    });
    session.emit('run.cancelled', { run, data: { by } });
    end(session, 'killed');
  }

  function end(session: Session, reason: 'normal' | 'killed'): void {
    asked = undefined;
    session.end({ data: { reason } });
    ended.resolve(undefined);
  }

  const onCommand: CommandHandler = ({ type, id }, session, respond) => {
    context.say(`${type} ${id}`);
    if (type === 'control.cancel') {
      return { type: 'accepted', execute: (result) => cancel(result, 'control') };
    }
    // Pause and resume only report a phase: this agent has no work to interrupt.
    const phase = type === 'control.pause' ? 'paused' : 'working';
    if (type !== 'control.attention.respond') {
      return {
        type: 'accepted',
        execute(result) {
          result.emit('progress.status', { run, data: { phase } });
        },
      };
    }
    if (respond === undefined || respond.request.id !== asked) {
      return { type: 'rejected', reason: 'invalid', detail: 'this question is not open' };
    }
    return {
      type: 'accepted',
      execute(result) {
        result.settle();
        context.say(`answered: ${JSON.stringify(respond.answer)}`);
        askNext(session);
      },
    };
  };

  const transport = webSocketTransport({
    url: endpoint.url,
    token: endpoint.token,
    onStatus: status.resolve,
  });
  // The questions are invented, so they need no protection.
  const emitter = createEmitter({
    agent: AGENT,
    ceiling: 'full',
    transport,
    accepts: ACCEPTS,
    onCommand,
  });
  try {
    checkOpen(context, endpoint, await status.promise);
    const session = await emitter.session();
    context.interruptSignal().addEventListener('abort', () => cancel(session, 'user'));
    context.say(`session ${session.name} accepts commands. Press Ctrl-C to end it`);
    if (endpoint.token === undefined) {
      context.say('without a token, no command can reach it. See --token-file in: aep demo --help');
    }
    session.emit('session.started', { data: { client: { name: AGENT } } });
    session.emit('run.started', { run });
    askNext(session);
    await ended.promise;
  } finally {
    await emitter.close({ timeoutMs: CLOSE_TIMEOUT_MS });
  }
}
