// A probe is a test hook call. It takes the same route as a real one, but nothing is stored.
import { randomUUID } from 'node:crypto';
import { dirname, join, resolve } from 'node:path';

import type { InstalledHook } from '@aepkit/adapters/kit';

import { isSamePath } from './folders/index.js';
import { parseHookCommand } from './hook-command.js';
import { PROGRAM_NAME } from './hook-folder.js';
import { findHookNode } from './hook-node.js';
import { checkPath, runProgram } from './installation/programs/index.js';
import { loadsPlugin } from './installed-agent.js';
import { loadAgent } from './list.js';

const PROBE_PREFIX = 'aepkit-probe-';
/** Time limit for the hook command, long enough for a busy machine. */
const PROBE_TIMEOUT_MS = 30_000;

export function isProbe(session: string): boolean {
  return session.startsWith(PROBE_PREFIX);
}

export interface ProbeOptions {
  /** The settings file that contains the hook. */
  readonly file: string;
  /** Whether that file belongs to a project. */
  readonly isOfProject: boolean;
  /** The hook folder of the user's monitor. */
  readonly ownFolder: string;
}

/**
 * Sends a probe through an installed hook, as its agent would. Returns the probe's session id,
 * which the monitor reports as `lastProbe` on arrival, or undefined if the hook isn't trusted.
 */
export async function sendProbe(
  agent: string,
  { command }: InstalledHook,
  { file, isOfProject, ownFolder }: ProbeOptions,
): Promise<string | undefined> {
  const { hookSettings } = await loadAgent(agent);
  const isPlugin = loadsPlugin(hookSettings);
  const folder = isPlugin ? dirname(command) : findFolder(command, agent);
  // An agent can put any command in its project's settings. Variables such as `CODEX_HOME` and
  // `AEP_DATA` can also redirect the user's file and the hook folder into the project.
  const isTrustedFile = !isOfProject && checkPath(resolve(file)) === undefined;
  const isTrustedFolder = isSamePath(folder ?? '', ownFolder) && checkPath(ownFolder) === undefined;
  if (!isTrustedFile && !isTrustedFolder) return undefined;

  const session = PROBE_PREFIX + randomUUID();
  const call = JSON.stringify({ session_id: session, hook_event_name: 'Probe' });
  // Rebuild an untrusted command, so that nothing else on its line runs.
  if (isPlugin || !isTrustedFile) await runInFolder(agent, String(folder), call);
  else await run(command, [], { input: call, shell: true });
  return session;
}

function findFolder(command: string, agent: string): string | undefined {
  const { folder, files = [] } = parseHookCommand(command, agent) ?? {};
  // On Windows, hooks run the program without the launcher.
  return folder ?? (process.platform === 'win32' ? dirname(files.at(-1) ?? '') : undefined);
}

/** Runs a hook folder's command directly, as a plugin does. */
function runInFolder(agent: string, folder: string, call: string): Promise<void> {
  return run(findHookNode(folder), [join(folder, PROGRAM_NAME), 'hook', agent], { input: call });
}

interface RunOptions {
  readonly input: string;
  readonly shell?: boolean;
}

/** Never rejects: hooks hide their errors from agents, so only the monitor knows the result. */
async function run(program: string, args: readonly string[], options: RunOptions): Promise<void> {
  await runProgram(program, args, { ...options, timeoutMs: PROBE_TIMEOUT_MS }).catch(
    () => undefined,
  );
}
