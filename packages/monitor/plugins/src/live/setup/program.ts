import type { CommandSettings } from '@aepkit/agents/hook-client/protocol';
import type { Installation } from '@aepkit/agents/installation';
import { defineService } from '@aepkit/plugin';

/** The program that runs the monitor. */
export interface Program {
  /** The bundled hook command, for `installHooks` in `@aepkit/agents/hooks`. */
  readonly hookCommand: string;
  readonly installation: Installation;
  /** Returns the command line that hooks use to start the monitor. */
  readonly startCommand: () => Promise<CommandSettings['start']>;
}

/** Without this service, the page can't connect agents and hooks can't start the monitor. */
export const PROGRAM = defineService<Program>('@aepkit/monitor/program');
