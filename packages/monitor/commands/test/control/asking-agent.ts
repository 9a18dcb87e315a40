// An agent that asks three requests in one turn, and obeys commands.
import { type CommandHandler, createEmitter, type Session } from '@aepkit/emitter';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { createId } from '@aepkit/envelope';
import type { PayloadOf } from '@aepkit/taxonomy';
import { defined } from '@aepkit/utils';

const AGENT = 'asker';
const ACCEPTS = ['control.attention.respond', 'control.cancel', 'control.pause', 'control.resume'];

const REQUESTS: readonly {
  readonly subject: string;
  readonly data: PayloadOf<'attention.requested'>;
}[] = [
  {
    subject: 'Bash',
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
    data: { kind: 'input', prompt: 'Which name should the branch have?' },
  },
  {
    subject: 'release',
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

export async function startAskingAgent(url: string, token: string | undefined) {
  /** The ids of the requests so far, and their answers. */
  const requestIds: string[] = [];
  const answers: unknown[] = [];
  const run = createId();
  const ended = Promise.withResolvers<undefined>();
  const requests = REQUESTS.values();
  /** Id of the open request. Undefined after the end. */
  let asked: string | undefined;

  function askNext(session: Session): void {
    const request = requests.next().value;
    if (request === undefined) {
      session.emit('run.finished', { run });
      end(session, 'normal');
    } else {
      asked = session.emit('attention.requested', {
        subject: request.subject,
        run,
        severity: 'notice',
        data: { ...request.data, respond_via: ['control'] },
      });
      requestIds.push(asked);
    }
  }

  function cancel(session: Session, by: 'control' | 'user'): void {
    if (asked === undefined) return;
    // After a command, the emitter names that as the cause. A person sends none.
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

  const onCommand: CommandHandler = ({ type }, session, respond) => {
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
      return { type: 'rejected', reason: 'invalid', detail: 'this request is not open' };
    }
    return {
      type: 'accepted',
      execute(result) {
        result.settle();
        answers.push(respond.answer);
        askNext(session);
      },
    };
  };

  const transport = webSocketTransport({ url, token });
  const emitter = createEmitter({
    agent: AGENT,
    ceiling: 'full',
    transport,
    accepts: ACCEPTS,
    onCommand,
  });
  const session = await emitter.session();
  session.emit('session.started', { data: { client: { name: AGENT } } });
  session.emit('run.started', { run });
  askNext(session);

  const closed = ended.promise.then(() => emitter.close());
  const interrupt = () => {
    cancel(session, 'user');
    return closed;
  };
  return { session: session.name, requestIds, answers, closed, interrupt };
}
