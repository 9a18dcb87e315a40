// A first prompt is pasted into the agent's input, just like a reply. As an argument, it could be
// taken for a flag or a subcommand, and every user of the machine would see it in `ps`.
import type { Startup } from '@aepkit/adapters/kit';
import type { ProgramError } from '@aepkit/agents/installation/programs';
import { delay, systemTimers } from '@aepkit/utils';

import { checkText } from '../replies/text.js';
import { Typist } from '../replies/typing.js';
import type { Snapshot } from '../terminal/pane.js';
import { readPrivateTerminal, recordTyping } from '../terminal/private-terminal.js';

const POLL_INTERVAL_MS = 500;
/** Consecutive polls that must find the input empty, since a dialog can still pop up. */
const READY_POLLS = 3;
const MAX_ATTEMPTS = 3;
/** Starts a command, a skill, a background task or a mention in one agent or another. */
const SPECIAL_START = /^[!/$&@]/;

/**
 * Validates a first prompt, and returns the text to type. It may begin with a slash command.
 * @throws {@link RouteError} if it isn't safe to type.
 */
export function checkPrompt(prompt: string, { input }: Startup): string {
  const special = new RegExp(`${SPECIAL_START.source}|${input.commands.source}`);
  const commands = prompt.startsWith('/') ? undefined : special;
  return checkText(prompt, { commands, noun: 'prompt' });
}

interface TypeOptions {
  /** From {@link checkPrompt}. If undefined, just wait until the agent is ready. */
  readonly prompt: string | undefined;
  readonly signal: AbortSignal;
}

/**
 * Waits until a private terminal shows the agent's empty input, and submits a prompt there. No keys
 * are sent to any other screen, so a login or trust dialog is never answered. Returns whether
 * the agent took the prompt, and rejects if that's unclear.
 */
export async function typePrompt(
  socket: string,
  { input }: Startup,
  { prompt, signal }: TypeOptions,
): Promise<boolean> {
  const pane = (await readPrivateTerminal(socket))?.pane;
  if (pane === undefined) return false;
  // Nothing else in the pane reads keys, and the agent shows the session that it was started with.
  const typist = new Typist(() => Promise.resolve({ ...pane, readState: () => 'idle' }));

  let readyPolls = 0;
  let attempts = 0;
  while (await delay(systemTimers, POLL_INTERVAL_MS, signal)) {
    const screen = await readScreen(socket);
    if (screen === undefined) return false;
    // The person got there first, and a command such as /resume can switch to another session.
    if (attempts === 0 && input.commands.test(input.read(screen) ?? '')) return false;
    // After a failed attempt, our own text may still be in the input.
    const isReady =
      attempts === 0 ? input.read(screen) === '' : (await typist.findObstacle(input)) === undefined;
    readyPolls = isReady ? readyPolls + 1 : 0;
    if (readyPolls < READY_POLLS) continue;

    if (prompt === undefined) return true;
    await recordTyping(socket);
    if (await typist.type(prompt, input)) return true;
    attempts += 1;
    if (attempts === MAX_ATTEMPTS) return false;
  }
  return false;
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
