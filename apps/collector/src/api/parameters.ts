// Declares and checks the input of routes: parameters in path and query, and the body.
import { homedir } from 'node:os';

import { type Filter, FilterError, parseFilter } from '@aepkit/attr-match';
import { isInFolder } from '@aepkit/config/folders';
import type { ObjectOf, Optional, Schema } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';
import { ignoreErrors, isObject } from '@aepkit/utils';
import type { Context } from 'hono';

/** A parameter in a path or a query. */
export interface Parameter<T> extends Schema<T> {
  readonly description: string;
  /** A list is one text with commas, instead of one text for each item. */
  readonly hasCommas?: boolean;
  /** Parses the strings that the request has under this name. Throws RouteError. */
  readonly read: (texts: readonly string[], name: string) => T;
}

/** Parameters of a route, by name. */
export type Parameters = Readonly<Record<string, Parameter<unknown>>>;

/** A whole number. */
export function whole(
  description: string,
  min = 0,
  max: number = Number.MAX_SAFE_INTEGER,
): Parameter<number> & Optional {
  const read = ([text = '']: readonly string[], name: string): number => {
    const value = /^\d{1,16}$/.test(text) ? Number(text) : NaN;
    if (!(value >= min && value <= max)) {
      throw invalidParameter(`${name} must be a whole number from ${min} to ${max}`);
    }
    return value;
  };
  return {
    description,
    json: { type: 'integer', minimum: min, maximum: max },
    isOptional: true,
    read,
  };
}

/** A string that `read` turns into a value. */
function parsed<T>(description: string, read: Parameter<T>['read']): Parameter<T> & Optional {
  return { description, json: { type: 'string' }, isOptional: true, read };
}

/** Any string. */
export function text(description: string): Parameter<string> & Optional {
  return parsed(description, ([text = '']) => text);
}

/** Strings with commas between them. */
export function texts(description: string): Parameter<readonly string[]> & Optional {
  return {
    description,
    json: { type: 'array', items: { type: 'string' } },
    hasCommas: true,
    isOptional: true,
    read: ([text = '']) => text.split(','),
  };
}

const MAX_FOLDERS = 10;

/**
 * Folders, each as a parameter of its own, because a path can contain commas. For `~/x`, the result
 * has both `~/x` and the absolute path, because a session can have either form: see `withTilde` in
 * `@aepkit/config/folders`.
 */
export function folders(description: string): Parameter<readonly string[]> & Optional {
  const read = (paths: readonly string[], name: string): readonly string[] => {
    if (paths.length > MAX_FOLDERS) {
      throw invalidParameter(`give ${name} at most ${MAX_FOLDERS} times`);
    }
    return paths.flatMap((path) =>
      isInFolder(path, '~') ? [path, homedir() + path.slice(1)] : path,
    );
  };
  return {
    description,
    json: { type: 'array', items: { type: 'string' }, maxItems: MAX_FOLDERS },
    isOptional: true,
    read,
  };
}

/** One of several names. */
export function choice<T extends string>(
  description: string,
  names: readonly T[],
): Parameter<T> & Optional {
  const read = ([text]: readonly string[], name: string): T => {
    const found = names.find((each) => each === text);
    if (found === undefined) throw invalidParameter(`${name} must be one of ${names.join(', ')}`);
    return found;
  };
  return { description, json: { type: 'string', enum: names }, isOptional: true, read };
}

/**
 * Some of several names. Each is a parameter of its own in the query, or they have commas between
 * them.
 */
export function choices<T extends string>(
  description: string,
  names: readonly T[],
): Parameter<readonly T[]> & Optional {
  const one = choice(description, names);
  return {
    description,
    json: { type: 'array', items: one.json },
    isOptional: true,
    read: (texts, name) =>
      texts
        .join(',')
        .split(',')
        .map((text) => one.read([text], name)),
  };
}

/** A filter in attr-match. */
export const filter: Parameter<Filter> & Optional = parsed(
  'filter in attr-match, such as `{"type":"tool.*"}`',
  ([text = '']) => {
    try {
      return parseFilter(text);
    } catch (error) {
      if (error instanceof FilterError) throw new RouteError(400, 'invalid-filter', error.message);
      throw error;
    }
  },
);

/** A parameter that has a value in each request, since it is a part of the path. */
export function inPath<T>(parameter: Parameter<T>): Parameter<T> {
  return { ...parameter, isOptional: false };
}

/** A parameter with the value that it has if a request lacks it. */
export function withDefault<T>(parameter: Parameter<T>, value: NoInfer<T>): Parameter<T> {
  return { ...parameter, json: { ...parameter.json, default: value }, isOptional: false };
}

/** Number of rows in an answer. */
export function limit(max: number, byDefault: number): Parameter<number> {
  return withDefault(whole('most rows in the answer', 1, max), byDefault);
}

/** `key` of a session in the path. */
export const sessionKey: Parameter<number> = inPath(whole('`key` of the session'));

/** A place in the list of sessions. */
export interface SessionCursor {
  readonly lastTime: number;
  readonly key: number;
  /**
   * A list with `text` searches the Events of each session. If a page ended in the middle of such a
   * search, this is `next` of that `SearchPage`.
   */
  readonly search?: number;
}

/** Parameter with a {@link SessionCursor}: its two or three numbers, with `_` between them. */
export const sessionCursor: Parameter<SessionCursor> & Optional = parsed(
  '`next` of the answer before',
  ([text = ''], name) => {
    const [, lastTime, key, search] = /^(-?\d{1,16})_(\d{1,16})(?:_(\d{1,16}))?$/.exec(text) ?? [];
    if (key === undefined) {
      throw invalidParameter(`${name} must be the value of next in an earlier answer`);
    }
    return {
      lastTime: Number(lastTime),
      key: Number(key),
      ...(search === undefined ? {} : { search: Number(search) }),
    };
  },
);

/** Returns the parameters of a request. Others are ignored. Throws RouteError. */
export function readParameters<P extends Parameters>(c: Context, parameters: P): ObjectOf<P> {
  const values = Object.entries(parameters).map(([name, { json, read }]) => {
    const part = c.req.param(name);
    const texts = part === undefined ? c.req.queries(name) : [part];
    return [name, texts === undefined ? json.default : read(texts, name)] as const;
  });
  return Object.fromEntries(values.filter(([, value]) => value !== undefined)) as ObjectOf<P>;
}

/** Returns the error `invalid-parameter`. */
export function invalidParameter(detail: string): RouteError {
  return new RouteError(400, 'invalid-parameter', detail);
}

/** Members of a JSON object that were not checked yet. */
export type Body = Readonly<Record<string, unknown>>;

const MAX_BODY_BYTES = 65_536;

/** Returns the body of a request, which must be a JSON object. Throws RouteError `invalid-body`. */
export async function jsonBody(c: Context, maxBytes: number = MAX_BODY_BYTES): Promise<Body> {
  // A body that is too long, or of unknown length, is not read. It gets the same error as invalid
  // JSON.
  const text =
    Number(c.req.header('content-length') ?? Infinity) > maxBytes ? '' : await c.req.text();
  const value = ignoreErrors((): unknown => JSON.parse(text));
  if (isObject(value)) return value;
  throw new RouteError(
    400,
    'invalid-body',
    `the body must be a JSON object, with a content-length of at most ${maxBytes}`,
  );
}

/**
 * Returns a body whose named members are strings. Throws RouteError `invalid-body` if one is not.
 */
export function readStrings<Name extends string>(
  body: Body,
  ...names: readonly Name[]
): Readonly<Record<Name, string>> {
  const wrong = names.find((name) => typeof body[name] !== 'string');
  if (wrong !== undefined) throw new RouteError(400, 'invalid-body', `${wrong} must be a string`);
  return body as Readonly<Record<Name, string>>;
}
