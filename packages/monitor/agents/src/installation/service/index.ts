export { selectVariables } from './environment.js';
export { ServiceError } from './errors.js';
export { isServiceProcess, Service } from './service.js';

export type { ServiceErrorCode } from './errors.js';
export type { ServiceProgram } from './manager.js';
export type { ServiceStatus } from './service.js';
