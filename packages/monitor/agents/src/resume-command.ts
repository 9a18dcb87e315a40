// Users paste this command into a shell, but any sender of Events controls its inputs.
import { isTrusted, LOCAL_PROGRAMS, OWNER } from '@aepkit/access/internal/principal';
import { quoteWord } from '@aepkit/utils';

import { withTilde } from './folders/index.js';
import { checkPath } from './installation/programs/index.js';
import { AGENTS } from './list.js';
import { readAgentFile } from './observe.js';
import { accountVariables, findSessionAccount } from './transcripts.js';

export interface ResumedSession {
  readonly agent: string;
  /** The agent's own id. */
  readonly session: string;
  /** The sender that the history has stored for it. */
  readonly sender: string;
  /** Absolute or starting with `~`, or null if unknown. */
  readonly folder: string | null;
}

/** Terminals act on control characters, and other invisible ones can hide part of the line. */
const INVISIBLE = /[\p{C}\p{Zl}\p{Zp}]/u;

/**
 * Returns a command for sh, bash, zsh and fish that resumes a session in its own account, such as
 * `cd ~/shop && claude --resume ID`. The `cd` is omitted if the folder is unknown, redacted, a
 * Windows path, or contains invisible characters. Returns undefined if the agent can't resume, the
 * id is unsafe, or the sender isn't trusted to choose a folder.
 */
export async function resumeCommand(session: ResumedSession): Promise<string | undefined> {
  return (await findResume(session))?.command;
}

/** Like {@link resumeCommand}, but also says if the command attaches to a background session. */
export async function findResume({
  agent,
  session,
  sender,
  folder,
}: ResumedSession): Promise<{ command: string; isInBackground?: true } | undefined> {
  // An agent obeys the settings in its start folder, and even a sandboxed agent can read the keys
  // that local programs use.
  if (!isTrusted(sender) || sender === LOCAL_PROGRAMS) return undefined;
  const settings = (await AGENTS.get(agent)?.())?.hookSettings;
  if (settings?.resumeCommand === undefined || !isPlainId(session)) return undefined;
  const account = sender === OWNER ? await findSessionAccount(agent, session) : undefined;
  const prefix = Object.entries(accountVariables(settings, account)).map(toPrefix).join('');
  const attach = settings.attachCommand?.(session, (name) =>
    readAgentFile(settings, name, account),
  );
  if (attach !== undefined) return { command: prefix + attach, isInBackground: true };

  const start = `${prefix}${settings.resumeCommand} ${session}`;
  const path = folder === null ? undefined : quoteFolder(folder);
  return { command: path === undefined ? start : `cd ${path} && ${start}` };
}

function toPrefix([name, value]: readonly [name: string, value: string | undefined]): string {
  if (process.platform === 'win32') return '';
  if (value === undefined) return `env -u ${name} `;
  // The monitor inherited this variable from a hook, so a project could have set it.
  if (value === process.env[name] && checkPath(value) !== undefined) return '';
  const path = quoteFolder(withTilde(value));
  return path === undefined ? '' : `${name}=${path} `;
}

/** Returns whether an id is safe in any shell, and can't be mistaken for a flag or a path. */
export function isPlainId(session: string): boolean {
  return /^\w[\w.-]{0,199}$/.test(session);
}

function quoteFolder(folder: string): string | undefined {
  if (INVISIBLE.test(folder) || folder.includes('[REDACTED')) return undefined;
  if (folder === '~') return folder;
  // `~` isn't expanded inside quotes.
  if (folder.startsWith('~/')) return `~/${quoteWord(folder.slice(2))}`;
  return folder.startsWith('/') ? quoteWord(folder) : undefined;
}
