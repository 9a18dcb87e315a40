// Entry `@aepkit/conformance/binding`: checks any aepkit binding through its client.
export { checkBinding } from './binding/check-binding.js';

export type { Binding, BindingServer, CallerOptions } from './binding/binding.js';
export type { CheckResult } from './endpoint/target.js';
