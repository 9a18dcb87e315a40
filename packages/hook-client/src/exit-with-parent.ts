const PARENT = process.ppid;
/** How often a waiting hook command checks that its parent runs, in milliseconds. */
const PARENT_CHECK_MS = 500;

/** Ends this process soon after its parent. Returns the timer that checks it. */
export function exitWithParent(): NodeJS.Timeout {
  const check = (): void => {
    if (process.ppid !== PARENT) process.exit();
  };
  return setInterval(check, PARENT_CHECK_MS).unref();
}
