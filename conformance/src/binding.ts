// Entry `@aepkit/conformance/binding`: checks any binding of aepkit through its client.
export { checkBinding } from './binding/check-binding.js';

export type { Binding, Caller, CollectorSettings, RunningCollector } from './binding/binding.js';
export type { CheckResult } from './endpoint/target.js';
