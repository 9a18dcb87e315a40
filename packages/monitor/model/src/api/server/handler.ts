import type { Principal } from '@aepkit/access';
import { stringifyExactJson } from '@aepkit/utils';
import type { Context } from 'hono';

import type { Contract, HandlerInput, ResponseData } from '../contract.js';
import { type JsonSchema, type Prefiltered, VISIBILITY } from '../schema.js';
import { visibleTo } from './content.js';
import { type EventStream, eventStreamResponse } from './event-stream.js';
import { createBodyReader, createParameterReader } from './input.js';

/**
 * A handler returns response data or a message stream. Only `prefiltered` routes may return a raw
 * `Response`, because the server can't hide content in one.
 */
export type HandlerResult<C extends Contract> = C['contentType'] extends 'text/event-stream'
  ? EventStream<ResponseData<C>>
  : ResponseData<C> | (C['response'] extends Prefiltered ? Response : never);

/** Handles a validated request. Throw a RouteError to send an error response. */
export type Handler<C extends Contract> = (
  input: HandlerInput<C>,
  caller: Principal,
  c: Context,
) => HandlerResult<C> | Promise<HandlerResult<C>>;

/** Adds a route to a server. `RouteOptions` in `@aepkit/plugin` describes the options. */
export type AddRoute = <C extends Contract>(
  contract: C,
  handler: NoInfer<Handler<C>>,
  options?: { readonly obeysSenders?: boolean },
) => void;

/** Converts a route's path to Hono's syntax, such as `/api/sessions/:sessionId`. */
export function routePattern({ path }: Contract): string {
  return path.replace(/\{(\w+)\}/g, ':$1');
}

/**
 * Wraps a handler with input validation and content hiding. The wrapper doesn't check
 * `contract.scope`, so authorize the caller first. Invalid input makes it reject with a RouteError
 * (`invalid-parameter` or `invalid-body`).
 */
export function createRouteHandler<C extends Contract>(
  contract: C,
  handler: NoInfer<Handler<C>>,
): (c: Context, caller: Principal) => Promise<Response> {
  const readParameters = createParameterReader(contract);
  const readBody = createBodyReader(contract);

  return async (c, caller) => {
    const parameters = await readParameters(c);
    const body = await readBody(c);
    const result: unknown = await handler({ ...parameters, ...body } as HandlerInput<C>, caller, c);
    return toResponse(contract, result, { c, caller });
  };
}

function toResponse(
  contract: Contract,
  result: unknown,
  { c, caller }: { readonly c: Context; readonly caller: Principal },
): Response {
  const schema: JsonSchema = contract.response;
  const view = (data: unknown): unknown => visibleTo(caller, contract.response, data);

  if (result instanceof Response) {
    if (schema[VISIBILITY] === 'prefiltered') return result;
    throw new TypeError(`${contract.name} must return data, unless its response is prefiltered`);
  }
  if (contract.contentType === 'text/event-stream') {
    return eventStreamResponse(c, result as EventStream<unknown>, view);
  }

  const isJson = contract.contentType === 'application/json';
  const body = isJson ? stringifyExactJson(view(result)) : (view(result) as string | null);
  return new Response(body, {
    status: contract.status ?? 200,
    headers: {
      'content-type': contract.contentType,
      'cache-control': 'no-store',
      ...contract.headers,
    },
  });
}
