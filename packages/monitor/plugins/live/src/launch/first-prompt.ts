// A first prompt is pasted into the agent's input, just like a reply. As an argument, it could be
// taken for a flag or a subcommand, and every user of the machine would see it in `ps`.
import type { Startup } from '@aepkit/adapter-kit';
import type { ProgramError } from '@aepkit/installation/programs';
import { delay, systemTimers } from '@aepkit/utils';

import { checkText } from '../replies/text.js';
import { Typist } from '../replies/typing.js';
import type { Snapshot } from '../terminal/pane.js';
import { readPrivateTerminal, recordTyping } from '../terminal/private-terminal.js';

const POLL_INTERVAL_MS = 500;
const STALLED_INTERVAL_MS = 2000;
/** Consecutive polls that must find the input empty, since a dialog can still pop up. */
const READY_POLLS = 3;
/** After this many polls of an unchanged screen, the agent is probably waiting for the user. */
const STALLED_POLLS = 10;
/** The corresponding limit for a screen that stays blank or keeps changing. */
const MAX_STARTING_POLLS = 90;
const MAX_ATTEMPTS = 3;
/** Starts a command, a skill, a background task or a mention in one agent or another. */
const SPECIAL_START = /^[!/$&@]/;

/**
 * Validates a first prompt, and returns the text to type. With `isLocal`, the user is at the
 * machine and may begin with a slash command.
 * @throws {@link RouteError} `invalid-prompt` if it isn't safe to type.
 */
export function checkPrompt(prompt: string, { input }: Startup, { isLocal = false } = {}): string {
  const special = new RegExp(`${SPECIAL_START.source}|${input.commands.source}`);
  const commands = isLocal && prompt.startsWith('/') ? undefined : special;
  return checkText(prompt, { commands, noun: 'prompt' });
}

export type TypeOutcome = 'done' | 'exited' | 'not-taken' | 'aborted';

interface TypeOptions {
  /** From {@link checkPrompt}. If undefined, just wait until the agent is ready. */
  readonly prompt: string | undefined;
  readonly signal: AbortSignal;
  /** Reports whether the agent appears to be waiting for the user. */
  readonly onPoll?: (isStalled: boolean) => void;
  /** Wraps the typing, and can veto it by returning false. */
  readonly guard?: (type: () => Promise<boolean>) => Promise<boolean>;
}

/**
 * Waits until a private terminal shows the agent's empty input, and submits a prompt there. No keys
 * are sent to any other screen, so a login or trust dialog is never answered. Rejects if it's
 * unclear whether the prompt arrived.
 */
export async function typePrompt(
  socket: string,
  { input }: Startup,
  { prompt, signal, onPoll, guard = (type) => type() }: TypeOptions,
): Promise<TypeOutcome> {
  const pane = (await readPrivateTerminal(socket))?.pane;
  if (pane === undefined) return 'exited';
  // Nothing else in the pane reads keys, so they can only go to the agent.
  const typist = new Typist(() => Promise.resolve({ ...pane, readState: () => 'idle' }));
  const type = async (text: string): Promise<boolean> => {
    await recordTyping(socket);
    return await typist.type(text, input);
  };

  const detectStall = createStallDetector();
  let isStalled = false;
  let readyPolls = 0;
  let attempts = 0;
  while (await delay(systemTimers, isStalled ? STALLED_INTERVAL_MS : POLL_INTERVAL_MS, signal)) {
    const screen = await readScreen(socket);
    if (screen === undefined) return 'exited';
    // After a failed attempt, our own text may still be in the input.
    const isReady =
      attempts === 0 ? input.read(screen) === '' : (await typist.findObstacle(input)) === undefined;
    readyPolls = isReady ? readyPolls + 1 : 0;
    isStalled = !isReady && detectStall(screen);
    onPoll?.(isStalled);
    if (readyPolls < READY_POLLS) continue;

    if (prompt === undefined || (await guard(() => type(prompt)))) return 'done';
    attempts += 1;
    if (attempts === MAX_ATTEMPTS) return 'not-taken';
  }
  return 'aborted';
}

/** Returns undefined once the agent has exited. */
async function readScreen(socket: string): Promise<Snapshot | undefined> {
  const terminal = await readPrivateTerminal(socket);
  if (terminal === undefined || terminal.exitCode !== undefined) return undefined;
  return await terminal.pane.read().catch((error: unknown) => {
    if ((error as ProgramError).code === 'timeout') throw error;
    return undefined;
  });
}

function createStallDetector(): (screen: Snapshot) => boolean {
  let previous = '';
  let unchanged = 0;
  let polls = 0;
  return (screen) => {
    const cells = screen.lines.flat();
    const text = cells.map(({ char }) => char.trim()).join('');
    unchanged = text !== '' && text === previous ? unchanged + 1 : 0;
    previous = text;
    polls += 1;
    return unchanged >= STALLED_POLLS || polls >= MAX_STARTING_POLLS;
  };
}
