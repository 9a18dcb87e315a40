export {
  type Contract,
  defineRoute,
  type HandlerInput,
  type Method,
  type ResponseData,
  type RouteName,
  type RouteSpec,
} from './contract.js';
export {
  type Data,
  type Prefiltered,
  prefiltered,
  METADATA,
  record,
  withDefault,
} from './schema.js';
export { mayReadContent, visibleTo } from './server/content.js';
export type { EventStream, StreamMessage } from './server/event-stream.js';
export {
  type AddRoute,
  createRouteHandler,
  type Handler,
  type HandlerResult,
  routePattern,
} from './server/handler.js';
export { invalidParameter } from './server/input.js';
export { type ApiInfo, describeApi } from './server/openapi.js';
export { standardSchema } from './server/standard-schema.js';
