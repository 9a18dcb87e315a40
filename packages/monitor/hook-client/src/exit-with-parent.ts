import { ignoreErrors } from '@aepkit/utils';

const PARENT = process.ppid;
const PARENT_CHECK_MS = 500;

/** Exits soon after the parent process does. Returns the polling timer. */
export function exitWithParent(): NodeJS.Timeout {
  const check = (): void => {
    if (hasParentEnded()) process.exit();
  };
  return setInterval(check, PARENT_CHECK_MS).unref();
}

/** Windows doesn't reparent orphans, so probe the parent with signal 0 there. */
function hasParentEnded(): boolean {
  if (process.platform !== 'win32') return process.ppid !== PARENT;
  return ignoreErrors(() => process.kill(PARENT, 0)) !== true;
}
