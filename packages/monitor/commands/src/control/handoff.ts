// `aep resume --in`: shows the handoff, and starts the other agent once the user confirms.
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expandPath } from '@aepkit/agents/folders';
import { startProgram } from '@aepkit/agents/installation/programs';
import { CliError, EXIT, oneLine } from '@aepkit/commands';
import type { Session } from '@aepkit/model/api';
import { quoteWord } from '@aepkit/utils';
import { readTextFile } from '@aepkit/utils/files';

import type { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';
import { choose } from '../prompts.js';
import { escapeLines } from '../sessions/conversation-text.js';
import { findAgent, startAndAttach } from './start-agent.js';

interface Handoff {
  readonly session: Session;
  /** The agent that takes over, by name or executable. */
  readonly to: string;
  readonly isPrintOnly: boolean;
}

export async function handOff(
  context: MonitorContext,
  history: HistoryClient,
  { session: { sessionId, state }, to, isPrintOnly }: Handoff,
): Promise<void> {
  const { name: agent, title } = await findAgent(context, to);
  // Only the monitor knows which secrets it has seen, so it has to write the text.
  if (history.isOffline) {
    throw new CliError('a handoff needs the monitor. Start it with: aep monitor start');
  }
  const { text } = await history.call('GET /api/sessions/{sessionId}/handoff', {
    sessionId,
    agent,
  });
  if (isPrintOnly) {
    await context.print(escapeLines(text ?? ''));
    return;
  }
  if (state === 'working' || state === 'asks-you') {
    throw new CliError(
      `session ${sessionId} is still working. Stop it first: aep stop ${sessionId}`,
    );
  }

  const route = 'GET /api/sessions/{sessionId}/actions';
  const { folder, canEnd } = await history.call(route, { sessionId, agent });
  if (folder === null) {
    throw new CliError(
      `can't start an agent in the folder of session ${sessionId}. To copy the handoff, add --print`,
    );
  }
  const endNotice = canEnd
    ? `Session ${sessionId} ends once ${title} has started.`
    : `aepkit can't end session ${sessionId}. Quit it if it's still running, or it could overwrite ${title}'s work.`;
  const notes = [
    oneLine(`${title} starts in ${folder}.`),
    ...(state === 'ended' ? [] : [endNotice]),
  ];
  const prompt = await reviewHandoff(context, text ?? '', title, notes);
  if (prompt !== undefined) {
    await startAndAttach(context, {
      agent,
      folder: expandPath(folder),
      prompt,
      continues: sessionId,
    });
  } else {
    context.say('Nothing was sent.');
    context.exitCode = EXIT.failure;
  }
}

/** Returns the text that the user approved, showing it again after each edit. */
async function reviewHandoff(
  context: MonitorContext,
  text: string,
  title: string,
  notes: readonly string[],
): Promise<string | undefined> {
  await context.print(['', escapeLines(text), '', ...notes]);
  const question = `Send this to ${title} and its model provider? Known secrets are removed.`;
  const choices = { send: `Start ${title}`, edit: 'Edit it first', cancel: 'Cancel' };
  const choice = await choose(context, question, choices, 'cancel');
  if (choice === 'edit') {
    return reviewHandoff(context, await openInEditor(context, text), title, notes);
  }
  return choice === 'send' ? text : undefined;
}

async function openInEditor(context: MonitorContext, text: string): Promise<string> {
  // This is a command line, such as `code --wait`, so it needs a shell.
  const editor = context.getEnv('VISUAL') ?? context.getEnv('EDITOR') ?? 'vi';
  const folder = await mkdtemp(join(tmpdir(), 'aep-'));
  const file = join(folder, 'handoff.md');
  try {
    await writeFile(file, `${text}\n`);
    const options = { env: context.env, keepsEnv: true, shell: true, stdio: 'inherit' } as const;
    const child = startProgram(`${editor} ${quoteWord(file)}`, [], options);
    await once(child, 'exit');
    if (child.exitCode === 0) return readTextFile(file).trim();
    context.say('The editor failed, so the handoff is unchanged.');
    return text;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
