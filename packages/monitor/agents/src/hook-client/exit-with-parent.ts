import { ignoreErrors } from '@aepkit/utils';

const PARENT_PID = process.ppid;
const POLL_INTERVAL_MS = 500;

/** Exits soon after the parent process does. Returns the polling timer. */
export function exitWithParent(): NodeJS.Timeout {
  const check = (): void => {
    if (hasParentEnded()) process.exit();
  };
  return setInterval(check, POLL_INTERVAL_MS).unref();
}

/** Windows doesn't reparent orphans, so probe the parent with signal 0 there. */
function hasParentEnded(): boolean {
  if (process.platform !== 'win32') return process.ppid !== PARENT_PID;
  return ignoreErrors(() => process.kill(PARENT_PID, 0)) !== true;
}
