import type { CommandSettings } from '@aepkit/hook-client/protocol';
import type { Installation } from '@aepkit/installation';
import { defineService } from '@aepkit/plugin';

/** The program that runs the collector. */
export interface Program {
  /** File with the whole hook command, for `installHooks` in `@aepkit/agents/hooks`. */
  readonly hookCommand: string;
  readonly installation: Installation;
  /** Returns program and arguments with which hooks start the collector. */
  readonly startCommand: () => Promise<CommandSettings['start']>;
}

/** Without a {@link Program}, the page cannot connect agents, and hooks start no collector. */
export const PROGRAM = defineService<Program>('@aepkit/plugin-live/program');
