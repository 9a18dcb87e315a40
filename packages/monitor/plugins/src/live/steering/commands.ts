// Handles the commands of AEP-0004 §5. An ack only means that the monitor is going to try.
import { type Agent, findAbilities } from '@aepkit/agents';
import { checkAnswer } from '@aepkit/client/control';
import { RESPOND } from '@aepkit/client/internal/control';

import {
  type CommandVerdict,
  type PartCommands,
  type ReceivedCommand,
  rejectCommand,
} from '../session/part.js';
import type { Cause } from './steered-turn.js';
import type { Steerer } from './steerer.js';

/** Maps the API's command names to Event types. */
export const COMMAND_TYPES = {
  stop: 'control.cancel',
  pause: 'control.pause',
  resume: 'control.resume',
} as const;

interface TurnCommand extends ReceivedCommand {
  readonly run: string;
  readonly cause: Cause;
}

/** Handles cancel, pause and resume, as well as decisions on pause requests. */
export function steeringCommands(agents: ReadonlyMap<string, Agent>): PartCommands<Steerer> {
  return {
    accepts(name) {
      const agent = agents.get(name);
      const { stops = false, pauses = false } = agent === undefined ? {} : findAbilities(agent);
      return [
        ...(stops ? [COMMAND_TYPES.stop] : []),
        ...(pauses ? [COMMAND_TYPES.pause, COMMAND_TYPES.resume, RESPOND] : []),
      ];
    },
    decide,
  };
}

function decide(steerer: Steerer, received: ReceivedCommand) {
  const { command, adapter } = received;
  const requestId = steerer.turn?.requestId;
  if (command.type === RESPOND && (requestId === undefined || command.subject !== requestId)) {
    return undefined;
  }

  const run = adapter.openRun(command.session ?? '');
  if (run === undefined) return rejectCommand(received, 'refused', "the agent isn't working");
  if (!isForRun(received, run)) {
    return rejectCommand(received, 'invalid', 'the command does not name the open turn');
  }
  const cause = { id: command.id, by: command.agent };
  const turnCommand = { ...received, run, cause };
  if (command.type === RESPOND) return answer(steerer, turnCommand);
  if (command.type === COMMAND_TYPES.stop) return cancel(steerer, turnCommand);
  if (command.type === COMMAND_TYPES.pause) return pause(steerer, turnCommand);
  return accept(received, () => steerer.resume(run, cause));
}

async function cancel(steerer: Steerer, received: TurnCommand): Promise<CommandVerdict> {
  const channel = await steerer.channels.findStop();
  if (channel === undefined) {
    const detail = "aepkit can't find a terminal that's showing this session. Stop it in the agent";
    return rejectCommand(received, 'unsupported', detail);
  }
  return accept(received, () => steerer.stop(received.run, channel, received.cause));
}

function pause(steerer: Steerer, received: TurnCommand): CommandVerdict {
  if (!steerer.channels.canPause()) {
    return rejectCommand(received, 'unsupported', 'this session cannot wait for a person');
  }
  return accept(received, () => steerer.pause(received.run, received.cause));
}

async function answer(steerer: Steerer, received: TurnCommand): Promise<CommandVerdict> {
  const { command, run, cause } = received;
  // Check the phase after this await, since the request may expire in the meantime.
  const channel = await steerer.channels.findStop();
  if (steerer.turn?.phase !== 'paused') {
    return rejectCommand(received, 'invalid', 'this request is no longer open');
  }
  const ids = ['go-on', 'stop', ...(steerer.channels.canDeny() ? ['deny'] : [])];
  const options = ids.map((id) => ({ id, label: id }));
  const checked = checkAnswer({ data: { kind: 'other', options } }, command.data?.answer);
  const { option, text } = checked.type === 'invalid' ? {} : checked.answer;
  if (option === undefined) {
    return rejectCommand(received, 'invalid', "choose one of the request's options");
  }
  if (option === 'go-on') return accept(received, () => steerer.resume(run, cause));
  if (option === 'deny') return accept(received, () => steerer.deny(run, cause, text));
  // If the stop channel has disappeared since the request, this just denies the call.
  return accept(received, () => steerer.stop(run, channel, cause));
}

/**
 * A late command must not hit the next turn. Hooks can't end a session, so the `session` scope
 * means its open turn.
 */
function isForRun({ command: { type, run, data } }: ReceivedCommand, openRun: string): boolean {
  if (type !== COMMAND_TYPES.stop) return run === undefined || run === openRun;
  return data?.scope === 'session' || (data?.scope === 'run' && run === openRun);
}

function accept({ command, adapter }: ReceivedCommand, onStored: () => void): CommandVerdict {
  const draft = { type: 'control.accepted', cause: command.id };
  return { events: [adapter.createEvent(command.session ?? '', draft)], onStored };
}
