import { ignoreErrors, isObject, parseJsonQuotingLongIds, tryParseJson } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';
import type { Context } from 'hono';

import type { Contract } from '../contract.js';
import { COMMAS, type JsonSchema } from '../schema.js';
import { createValidator } from './validation.js';

const MAX_BODY_BYTES = 65_536;

/** Reads part of a handler's input, and rejects with a RouteError if it's invalid. */
type InputReader = (c: Context) => Promise<object>;

/** Creates an `invalid-parameter` error, for a value that matches its schema but can't be used. */
export function invalidParameter(detail: string): RouteError {
  return new RouteError(400, 'invalid-parameter', detail);
}

/** Reads the declared path and query parameters, and ignores any others. */
export function createParameterReader(contract: Contract): InputReader {
  const properties: Readonly<Record<string, JsonSchema>> = contract.parameters ?? {};
  const validate = createValidator({ type: 'object', properties });

  return async (c) => {
    const values: Record<string, unknown> = {};
    const defaults: Record<string, unknown> = {};
    for (const [name, schema] of Object.entries(properties)) {
      const inPath = c.req.param(name);
      const strings = inPath === undefined ? c.req.queries(name) : [inPath];
      if (strings !== undefined) values[name] = parseParameter(schema, strings);
      else if (schema.default !== undefined) defaults[name] = schema.default;
    }

    const problem = Object.keys(values).length > 0 ? await validate(values) : undefined;
    if (problem !== undefined) throw invalidParameter(problem);
    return { ...defaults, ...values };
  };
}

function parseParameter(schema: JsonSchema, strings: readonly string[]): unknown {
  if (schema.type !== 'array') return parseScalar(schema, strings[0] ?? '');

  const items = schema[COMMAS] === true ? strings.flatMap((string) => string.split(',')) : strings;
  return items.map((item) => parseScalar(schema.items as JsonSchema, item));
}

/**
 * Coerces a string to the schema's type, or leaves it to fail validation. ajv's own coercion is too
 * lenient: it accepts `0x10` and a space as numbers.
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
    if (!isObject(tryParseJson(text))) {
      throw new RouteError(400, 'invalid-body', 'the body must be a JSON object');
    }

    // Once it's quoted, a number that would be rounded is refused wherever a number is expected.
    const body = parseJsonQuotingLongIds(text);
    const problem = await validate(body);
    if (problem !== undefined) throw new RouteError(400, invalidBodyCode, problem);
    return { body };
  };
}

/**
 * Counts bytes as they arrive, since a chunked body has no `content-length`. `hono/body-limit`
 * would clone the request, which only works if `@hono/node-server` replaces the global `Request`.
 */
async function readText(request: Request, maxBytes: number): Promise<string> {
  if (request.body === null) return '';

  const decoder = new TextDecoder('utf-8', { fatal: true });
  const decode = (chunk?: Uint8Array): string => {
    const part = ignoreErrors(() => decoder.decode(chunk, { stream: chunk !== undefined }));
    if (part === undefined) throw new RouteError(400, 'invalid-body', 'the body must be UTF-8');
    return part;
  };
  let text = '';
  let bytes = 0;
  // Cancelling the body would close the connection before the client gets the error response.
  const chunks = (request.body as ReadableStream<Uint8Array>).values({ preventCancel: true });
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > maxBytes) {
      throw new RouteError(400, 'invalid-body', `the body must have at most ${maxBytes} bytes`);
    }
    text += decode(chunk);
  }
  return text + decode();
}
