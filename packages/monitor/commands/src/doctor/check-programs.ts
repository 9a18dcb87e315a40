import { isAbsolute } from 'node:path';

import { AGENTS } from '@aepkit/agents';
import {
  findIgnoredProgram,
  findProgram,
  IGNORED_PROGRAM_REMEDY,
} from '@aepkit/agents/installation/programs';
import { type Finding, ok, warning } from '@aepkit/plugin/doctor';

import type { MonitorContext } from '../context.js';

const SYSTEM_PROGRAMS: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  linux: ['tmux', 'zellij', 'ps', 'stty', 'id', 'notify-send', 'xdg-open', 'systemctl'],
  darwin: ['tmux', 'ps', 'stty', 'id', 'osascript', 'launchctl'],
  win32: ['powershell', 'schtasks'],
};

/** Lists the programs that aepkit would start, and warns about any that a project could replace. */
export async function* checkPrograms(
  { env }: MonitorContext,
  notifyCommand: unknown,
): AsyncGenerator<Finding> {
  const agents = await Promise.all([...AGENTS.values()].map((load) => load()));
  const programs = new Set([
    ...(SYSTEM_PROGRAMS[process.platform] ?? []),
    'tailscale',
    ...agents.flatMap(({ hookSettings }) => hookSettings.versions?.program ?? []),
    ...(Array.isArray(notifyCommand) ? notifyCommand.slice(0, 1).map(String) : []),
  ]);

  for (const program of programs) {
    const file = findProgram(program, env);
    if (file !== undefined) yield ok(`${program} is ${file}`);

    const unsafeProgram = findIgnoredProgram(program, env);
    if (unsafeProgram === undefined) continue;
    yield isAbsolute(program)
      ? warning(
          `your settings run ${program}, which ${unsafeProgram.reason}. An agent could replace it`,
          'Copy it to ~/.local/bin, and name the copy in notify-command.',
        )
      : warning(
          `aepkit won't run ${unsafeProgram.file}, which ${unsafeProgram.reason}`,
          `${IGNORED_PROGRAM_REMEDY}.`,
        );
  }
}
