// A sandbox can hide the monitor's process, port and data folder, so `aep` may not find a
// monitor that is in fact running.
import { accessSync, constants } from 'node:fs';

import { findRunningAgent } from '@aepkit/agents/running-agent';
import { errorCode } from '@aepkit/utils/files';

import type { MonitorContext } from '../context.js';

/** Shown instead of claiming that the monitor isn't running. */
export const SANDBOX_ADVICE =
  "A sandbox may be hiding the monitor from this command. If you aren't in one, start it with: aep monitor";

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
