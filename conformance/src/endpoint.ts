// Entry `@aepkit/conformance/endpoint`: checks a running server through its public routes.
export { checkEndpoint } from './endpoint/check-endpoint.js';
export { ConformanceError } from './endpoint/errors.js';

export type { ConformanceErrorCode } from './endpoint/errors.js';
export type { CheckResult, Target } from './endpoint/target.js';
