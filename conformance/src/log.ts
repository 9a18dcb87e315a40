// Entry `@aepkit/conformance/log`: checks that an `EventLog` keeps its contract.
export { checkLog } from './log/check-log.js';

export type { CheckResult } from './endpoint/target.js';
export type { LogTarget, OpenLog } from './log/trial.js';
