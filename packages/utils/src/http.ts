export {
  backoffMs,
  bearer,
  endpointUrl,
  type FetchLike,
  isTemporaryStatus,
  isWebPage,
  parseRetryAfter,
  resolveBelow,
  responseObject,
  responseText,
} from './http-client.js';
export { queryParameters, type RejectedRequest, RouteError } from './http-server.js';
