// People paste this command into a shell, and any sender of Events chooses its parts.
import { isTrusted, LOCAL_PROGRAMS, OWNER } from '@aepkit/access/principal';
import { withTilde } from '@aepkit/config/folders';
import { checkPath } from '@aepkit/installation/programs';
import { quoteWord } from '@aepkit/utils';

import { AGENTS } from './list.js';
import { readAgentFile } from './observe.js';
import { accountVariables, findSessionAccount } from './transcripts.js';

/** The parts of a session that {@link resumeCommand} needs. */
export interface ResumedSession {
  readonly agent: string;
  /** The agent's own id. */
  readonly session: string;
  /** The sender that the history has stored for it. */
  readonly sender: string;
  /** Absolute, or with `~` for the home folder. Null if it is unknown. */
  readonly folder: string | null;
}

/** A terminal would obey control characters, and others can hide a part of the line. */
const INVISIBLE = /[\p{C}\p{Zl}\p{Zp}]/u;

/**
 * Returns a line for sh, bash, zsh and fish that continues a session, in the account that has it:
 * `cd ~/shop && claude --resume ID`. It has no `cd` if the folder is unknown, redacted, on Windows,
 * or has invisible characters. Undefined if the agent has no such command, the id is strange,
 * or the sender isn't trusted to choose a folder.
 */
export async function resumeCommand({
  agent,
  session,
  sender,
  folder,
}: ResumedSession): Promise<string | undefined> {
  // An agent obeys the settings of the folder in which it starts, and a sandboxed one can read the
  // keys of local programs.
  if (!isTrusted(sender) || sender === LOCAL_PROGRAMS) return undefined;
  const settings = (await AGENTS.get(agent)?.())?.hookSettings;
  if (settings?.resumeCommand === undefined || !isPlainId(session)) return undefined;
  const account = sender === OWNER ? await findSessionAccount(agent, session) : undefined;
  const prefix = Object.entries(accountVariables(settings, account)).map(toPrefix).join('');
  const attach = settings.attachCommand?.(session, (name) =>
    readAgentFile(settings, name, account),
  );
  if (attach !== undefined) return prefix + attach;

  const start = `${prefix}${settings.resumeCommand} ${session}`;
  const path = folder === null ? undefined : quoteFolder(folder);
  return path === undefined ? start : `cd ${path} && ${start}`;
}

function toPrefix([name, value]: readonly [name: string, value: string | undefined]): string {
  if (process.platform === 'win32') return '';
  if (value === undefined) return `env -u ${name} `;
  // The hook that started the collector passed on this variable, and a project can set it.
  if (value === process.env[name] && checkPath(value) !== undefined) return '';
  const path = quoteFolder(withTilde(value));
  return path === undefined ? '' : `${name}=${path} `;
}

/** Returns whether no shell changes a session's id, and no agent takes it for a flag or a path. */
export function isPlainId(session: string): boolean {
  return /^\w[\w.-]{0,199}$/.test(session);
}

function quoteFolder(folder: string): string | undefined {
  if (INVISIBLE.test(folder) || folder.includes('[REDACTED')) return undefined;
  if (folder === '~') return folder;
  // In quotes, `~` would not stand for the home folder.
  if (folder.startsWith('~/')) return `~/${quoteWord(folder.slice(2))}`;
  return folder.startsWith('/') ? quoteWord(folder) : undefined;
}
