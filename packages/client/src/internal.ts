export { resolveTarget } from './address.js';
export { closedError, rejectionError } from './errors.js';
export { httpTarget } from './http/http-target.js';
export { splitBatches } from './resume/batch-uploader.js';
export { addToChecksum, type Checksum, EMPTY_CHECKSUM } from './resume/checksum.js';
export { Backoff } from './resume/reconnector.js';
export { RetryPolicy, type RetryStep, type SendFailure } from './resume/retry-policy.js';
export { Triage, type TriageStep } from './resume/triage.js';
export { Warnings } from './warnings.js';
