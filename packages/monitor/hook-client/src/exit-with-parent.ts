import { ignoreErrors } from '@aepkit/utils';

const PARENT = process.ppid;
/** How often a waiting hook command checks that its parent runs, in milliseconds. */
const PARENT_CHECK_MS = 500;

/** Ends this process soon after its parent. Returns the timer that checks it. */
export function exitWithParent(): NodeJS.Timeout {
  const check = (): void => {
    if (hasParentEnded()) process.exit();
  };
  return setInterval(check, PARENT_CHECK_MS).unref();
}

/** Windows gives an orphan no new parent. Signal 0 only checks that a process exists. */
function hasParentEnded(): boolean {
  if (process.platform !== 'win32') return process.ppid !== PARENT;
  return ignoreErrors(() => process.kill(PARENT, 0)) !== true;
}
