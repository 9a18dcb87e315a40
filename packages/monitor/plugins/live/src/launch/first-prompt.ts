// A first prompt is pasted into the agent's input, just like a reply. As an argument, it could be
// taken for a flag or a subcommand, and every user of the machine would see it in `ps`.
import type { Startup } from '@aepkit/adapter-kit';
import type { ProgramError } from '@aepkit/installation/programs';
import { delay, systemTimers } from '@aepkit/utils';

import { checkText } from '../replies/text.js';
import { Typist } from '../replies/typing.js';
import type { Snapshot } from '../terminal/pane.js';
import { noteTyping, readPrivateTerminal } from '../terminal/private-terminal.js';

const POLL_INTERVAL_MS = 500;
const STALLED_INTERVAL_MS = 2000;
/** Polls in a row that have to find the input empty. A dialog can still come after the first. */
const READY_POLLS = 3;
/** Polls in a row without a change, after which the agent seems to be waiting for a person. */
const STALLED_POLLS = 10;
/** The same for a screen that is blank, or keeps changing. */
const MAX_STARTING_POLLS = 90;
const MAX_ATTEMPTS = 3;
/** Starts a command, a skill, a background task or a mention in one agent or another. */
const SPECIAL_START = /^[!/$&@]/;

/**
 * Returns the text to type. Throws RouteError `invalid-prompt`.
 *
 * @param isLocal a person at the machine may begin with a slash command
 */
export function checkPrompt(prompt: string, { input }: Startup, { isLocal = false } = {}): string {
  const special = new RegExp(`${SPECIAL_START.source}|${input.commands.source}`);
  const commands = isLocal && prompt.startsWith('/') ? undefined : special;
  return checkText(prompt, { commands, noun: 'prompt' });
}

interface TypeOptions {
  /** Result of {@link checkPrompt}. Without one, this only waits until the agent is ready. */
  readonly prompt: string | undefined;
  /** Ends the wait. */
  readonly signal: AbortSignal;
  /** Told whether the agent seems to wait for a person. */
  readonly onPoll?: (isStalled: boolean) => void;
  /** Wraps the typing, and can refuse it by returning false. */
  readonly guard?: (type: () => Promise<boolean>) => Promise<boolean>;
}

/**
 * Waits until a private terminal shows the agent's empty input, and submits a prompt there. Any
 * other screen gets no key, so a login or a trust dialog is never answered. Rejects if nobody can
 * tell whether the agent has the prompt.
 */
export async function typePrompt(
  socket: string,
  { input }: Startup,
  { prompt, signal, onPoll, guard = (type) => type() }: TypeOptions,
): Promise<'done' | 'exited' | 'not-taken' | 'aborted'> {
  const pane = (await readPrivateTerminal(socket))?.pane;
  if (pane === undefined) return 'exited';
  // Nothing else in the pane reads keys, so they can only go to the agent.
  const typist = new Typist(() => Promise.resolve({ ...pane, readState: () => 'idle' }));
  const type = async (text: string): Promise<boolean> => {
    await noteTyping(socket);
    return await typist.type(text, input);
  };

  const detectStall = createStallDetector();
  let isStalled = false;
  let readyPolls = 0;
  let attempts = 0;
  while (await delay(systemTimers, isStalled ? STALLED_INTERVAL_MS : POLL_INTERVAL_MS, signal)) {
    const screen = await readScreen(socket);
    if (screen === undefined) return 'exited';
    // After a failed attempt, the input may still have our own text.
    const isReady =
      attempts === 0
        ? input.read(screen) === ''
        : (await typist.findObstacle(input, false)) === undefined;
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
