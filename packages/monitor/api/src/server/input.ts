// Reads the parameters and the body of a request.
import { isObject, tryParseJson } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';
import type { Context } from 'hono';

import type { Contract } from '../contract.js';
import { COMMAS, type JsonSchema } from '../schema.js';
import { createValidator } from './validation.js';

const MAX_BODY_BYTES = 65_536;

/** Returns a part of the input of a handler. Rejects with RouteError. */
type InputReader = (c: Context) => Promise<object>;

/** Returns the error `invalid-parameter`, for a value that fits its schema but cannot be used. */
export function invalidParameter(detail: string): RouteError {
  return new RouteError(400, 'invalid-parameter', detail);
}

/** Creates a reader for the declared parameters of path and query. It ignores all others. */
export function createParameterReader(contract: Contract): InputReader {
  const properties: Readonly<Record<string, JsonSchema>> = contract.parameters ?? {};
  const validate = createValidator({ type: 'object', properties });

  return async (c) => {
    const given: Record<string, unknown> = {};
    const defaults: Record<string, unknown> = {};
    for (const [name, schema] of Object.entries(properties)) {
      const inPath = c.req.param(name);
      const strings = inPath === undefined ? c.req.queries(name) : [inPath];
      if (strings !== undefined) given[name] = parseParameter(schema, strings);
      else if (schema.default !== undefined) defaults[name] = schema.default;
    }

    const problem = Object.keys(given).length > 0 ? await validate(given) : undefined;
    if (problem !== undefined) throw invalidParameter(problem);
    return { ...defaults, ...given };
  };
}

function parseParameter(schema: JsonSchema, strings: readonly string[]): unknown {
  if (schema.type !== 'array') return parseScalar(schema, strings[0] ?? '');

  const items = schema[COMMAS] === true ? strings.flatMap((string) => string.split(',')) : strings;
  return items.map((item) => parseScalar(schema.items as JsonSchema, item));
}

/**
 * Returns the value that a string stands for. Any other string stays, and fails the validation.
 * ajv could convert it too, but takes `0x10` and a space for numbers.
 */
function parseScalar({ type }: JsonSchema, string: string): unknown {
  if (type === 'integer' && /^-?\d{1,16}$/.test(string)) return Number(string);
  if (type === 'number' && /^-?\d{1,16}(\.\d{1,16})?$/.test(string)) return Number(string);
  if (type === 'boolean' && ['true', 'false'].includes(string)) return string === 'true';
  return string;
}

/** Creates a reader that returns `{ body }`. Without a declared body, it reads nothing. */
export function createBodyReader(contract: Contract): InputReader {
  if (contract.body === undefined) return () => Promise.resolve({});

  const { maxBodyBytes = MAX_BODY_BYTES, invalidBodyCode = 'invalid-body' } = contract;
  const validate = createValidator(contract.body);

  return async (c) => {
    const text = await readText(c.req.raw, maxBodyBytes);
    const body = tryParseJson(text);
    if (!isObject(body)) {
      throw new RouteError(400, 'invalid-body', 'the body must be a JSON object');
    }

    const problem = await validate(body);
    if (problem !== undefined) throw new RouteError(400, invalidBodyCode, problem);
    return { body };
  };
}

/**
 * Counts the bytes as they come, because a chunked body has no `content-length`. `hono/body-limit`
 * would copy the request, which fails unless `@hono/node-server` may replace the global `Request`.
 */
async function readText(request: Request, maxBytes: number): Promise<string> {
  if (request.body === null) return '';

  const decoder = new TextDecoder();
  let text = '';
  let bytes = 0;
  // To cancel the body would close the connection before the client has the error response.
  const chunks = (request.body as ReadableStream<Uint8Array>).values({ preventCancel: true });
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > maxBytes) {
      throw new RouteError(400, 'invalid-body', `the body must have at most ${maxBytes} bytes`);
    }
    text += decoder.decode(chunk, { stream: true });
  }
  return text + decoder.decode();
}
