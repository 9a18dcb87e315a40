export { RouteError } from '@aepkit/envelope/internal';
export { type EndpointLog, SILENT_LOG } from './endpoint-log.js';
export { EndpointError, type EndpointErrorCode } from './errors.js';
export { type ErrorReader, errorResponse } from './http-statuses.js';
export { json, type Route, type RouteHandler, VERSION } from './routes.js';
export { type EndpointProgram, runEndpoint } from './run-endpoint.js';
export { type Endpoint, type EndpointContext, type EndpointOptions, type EndpointStore, type Lifecycle, type Plugin, startEndpoint } from './start-endpoint.js';
export type { LinkState } from './upstream/link.js';
