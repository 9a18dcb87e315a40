// A sandbox can hide the processes, the port and the data folder of the collector. Then `aep` finds
// none, although one runs.
import { accessSync, constants } from 'node:fs';

import { findRunningAgent } from '@aepkit/agents/running-agent';
import { errorCode } from '@aepkit/utils/files';

import type { MonitorContext } from '../context.js';

/** Takes the place of the claim that the collector isn't running. */
export const SANDBOX_ADVICE =
  "A sandbox may be hiding the collector from this command. If you aren't in one, start it with: aep collector";

/** Returns whether this process may be in a sandbox. */
export function mayBeSandboxed(context: MonitorContext): boolean {
  if (findRunningAgent() !== undefined) return true;
  try {
    accessSync(context.settings().data, constants.W_OK);
    return false;
  } catch (error) {
    // Sandboxes on Linux mount the folder read-only. On macOS they deny the operation.
    return ['EROFS', 'EPERM'].includes(errorCode(error) ?? '');
  }
}
