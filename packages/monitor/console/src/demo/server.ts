// Answers the page's requests without a network. History, search and Insights are the monitor's
// own code. Only the agents are made up.
import type { Principal } from '@aepkit/access';
import { OWNER } from '@aepkit/access/internal/principal';
import { openMemoryHistory } from '@aepkit/history/memory';
import { ApiError } from '@aepkit/model/api/client';
import type { AddRoute, Contract, EventStream, Handler } from '@aepkit/model/api/server';
import { addHistoryRoutes } from '@aepkit/monitor-plugins/core/standalone';
import { defined } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import { playAgents } from './agents.js';

type Send = (route: string, input?: object, signal?: AbortSignal) => Promise<Response>;

const VISITOR: Principal = {
  name: OWNER,
  scopes: new Set(['observe', 'control']),
  authenticated: true,
};
/** A stub request context. The handlers only ever read headers from it. */
const REQUEST = { req: { header: () => undefined } } as unknown as Parameters<Handler<Contract>>[2];

/** Starts the sample sessions. Unsupported routes return 404, as if their plugin were disabled. */
export async function startServer(): Promise<Send> {
  const routes = new Map<string, { contract: Contract; handler: Handler<Contract> }>();
  const api: AddRoute = (contract, handler) =>
    void routes.set(contract.name, { contract, handler: handler as unknown as Handler<Contract> });
  const history = openMemoryHistory();
  await Promise.all([addHistoryRoutes(api, history), playAgents(api, history)]);

  return async (name, input = {}, signal = new AbortController().signal) => {
    try {
      const route = routes.get(name);
      if (route === undefined) throw new RouteError(404, 'not-found', 'the demo can’t do this');
      const { contract, handler } = route;
      const fullInput = withDefaults(contract, input) as Parameters<typeof handler>[0];
      const result: unknown = await handler(fullInput, VISITOR, REQUEST);
      if (typeof result === 'function') return toStream(result as EventStream<unknown>, signal);
      return result instanceof Response ? result : Response.json(result);
    } catch (error) {
      if (error instanceof RouteError) {
        throw new ApiError(error.code, error.message, { status: error.status });
      }
      reportError(error);
      throw error;
    }
  };
}

/** The input needs no validation, since it comes from the page's own typed calls. */
function withDefaults({ parameters = {} }: Contract, input: object) {
  const defaults = Object.entries(parameters).map(
    ([name, schema]) => [name, (schema as { default?: unknown }).default] as const,
  );
  // A query can't carry an empty list, so handlers never get one.
  const inputEntries = Object.entries(input).filter(([, value]) => !isEmptyList(value));
  return { ...defined(Object.fromEntries(defaults)), ...defined(Object.fromEntries(inputEntries)) };
}

function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0;
}

function toStream(stream: EventStream<unknown>, signal: AbortSignal): Response {
  const messages = stream(signal)[Symbol.asyncIterator]();
  const text = new ReadableStream<string>({
    async pull(controller) {
      const next = await messages.next();
      if (next.done === true) controller.close();
      else if ('comment' in next.value) controller.enqueue(':\n\n');
      else controller.enqueue(`id: ${next.value.id}\ndata: ${JSON.stringify(next.value.data)}\n\n`);
    },
  });
  return new Response(text.pipeThrough(new TextEncoderStream()));
}
