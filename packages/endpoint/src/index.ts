export { RouteError } from '@aepkit/utils/http';
export { EndpointError, type EndpointErrorCode, explained } from './errors.js';
export { type EndpointLog, SILENT_LOG } from './log.js';
export { createApp, type ErrorReader, json } from './http-statuses.js';
export { type Route, type RouteHandler, VERSION } from './routes.js';
export { type EndpointProgram, runEndpoint } from './run-endpoint.js';
export {
  type Endpoint,
  type EndpointContext,
  type EndpointOptions,
  type EndpointStore,
  type Lifecycle,
  type Plugin,
  startEndpoint,
} from './start-endpoint.js';
export type { LinkState } from './upstream/link.js';
