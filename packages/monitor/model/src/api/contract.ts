import type { Scope } from '@aepkit/access';
import type { TProperties, TSchema } from 'typebox';

import type { Data } from './schema.js';

export type Method = 'GET' | 'POST' | 'PUT' | 'DELETE';

/** Method and path, such as `GET /api/sessions/{sessionId}`. */
export type RouteName = `${Method} /${string}`;

/** Input, output and scope of a route. */
export interface RouteSpec<
  Parameters extends TProperties = TProperties,
  Body extends TSchema | undefined = TSchema | undefined,
  Result extends TSchema = TSchema,
  ContentType extends string = string,
> {
  /** A short, human-readable description. */
  readonly summary: string;
  /** The scope that the caller needs, or `open` for none. */
  readonly scope: Scope | 'open';
  /** Path and query parameters, by name. Query parameters are optional. */
  readonly parameters?: Parameters;
  /** The request body, which must be a JSON object. */
  readonly body?: Body;
  /** @defaultValue 65_536 */
  readonly maxBodyBytes?: number;
  /**
   * The error code for a JSON object that doesn't match `body`.
   *
   * @defaultValue `invalid-body`
   */
  readonly invalidBodyCode?: string;
  /** The response body or, for `text/event-stream`, the data of one message. */
  readonly response: Result;
  /** @defaultValue 200 */
  readonly status?: number;
  /** Extra response headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** @defaultValue `application/json` */
  readonly contentType?: ContentType;
}

/** A route definition, shared by the server, the client and the OpenAPI document. */
export interface Contract<
  Name extends RouteName = RouteName,
  Parameters extends TProperties = TProperties,
  Body extends TSchema | undefined = TSchema | undefined,
  Result extends TSchema = TSchema,
  ContentType extends string = string,
> extends RouteSpec<Parameters, Body, Result, ContentType> {
  readonly name: Name;
  readonly method: Method;
  /** Path with its parameters in braces. */
  readonly path: string;
  readonly contentType: ContentType;
}

/**
 * Creates the contract of a route.
 *
 * @example
 * ```ts
 * const GREETING = defineRoute('GET /api/greetings/{name}', {
 *   summary: 'greets a person',
 *   scope: 'observe',
 *   parameters: { name: Type.String() },
 *   response: Type.Object({ text: METADATA }),
 * });
 * ```
 */
export function defineRoute<
  Name extends RouteName,
  Result extends TSchema,
  // eslint-disable-next-line @typescript-eslint/no-empty-object-type -- no parameters
  Parameters extends TProperties = {},
  Body extends TSchema | undefined = undefined,
  ContentType extends string = 'application/json',
>(
  name: Name,
  spec: RouteSpec<Parameters, Body, Result, ContentType>,
): NoInfer<Contract<Name, Parameters, Body, Result, ContentType>> {
  const [method, path] = name.split(' ') as [method: Method, path: string];
  const contentType = spec.contentType ?? ('application/json' as ContentType);
  return { ...spec, name, method, path, contentType };
}

/** Indexes contracts by name. A client only needs the resulting type. */
export function routeTable<Contracts extends readonly Contract[]>(
  ...contracts: Contracts
): RoutesByName<Contracts[number]> {
  const entries = contracts.map((contract) => [contract.name, contract]);
  return Object.fromEntries(entries) as RoutesByName<Contracts[number]>;
}

export type RoutesByName<C extends Contract> = { readonly [Each in C as Each['name']]: Each };

type PathNames<Name> = Name extends `${string}{${infer Parameter}}${infer Rest}`
  ? Parameter | PathNames<Rest>
  : never;

type NamesWithDefault<Parameters> = {
  [Name in keyof Parameters]: Parameters[Name] extends { default: unknown } ? Name : never;
}[keyof Parameters];

type Values<Parameters extends TProperties, Present> = {
  readonly [Name in keyof Parameters as Extract<Name, Present>]: Data<Parameters[Name]>;
} & {
  readonly [Name in keyof Parameters as Exclude<Name, Present>]?:
    Data<Parameters[Name]> | undefined;
};

type ParametersOf<C extends Contract> = NonNullable<C['parameters']>;

type BodyInput<C extends Contract> = [NonNullable<C['body']>] extends [never]
  ? unknown
  : { readonly body: Data<NonNullable<C['body']>> };

/** The parameters and `body` that a client passes. */
export type RequestInput<C extends Contract> = Values<ParametersOf<C>, PathNames<C['name']>> &
  BodyInput<C>;

/** The parameters and `body` that a handler receives, with defaults applied. */
export type HandlerInput<C extends Contract> = Values<
  ParametersOf<C>,
  PathNames<C['name']> | NamesWithDefault<ParametersOf<C>>
> &
  BodyInput<C>;

/** A route's response body. */
export type ResponseData<C extends Contract> = Data<C['response']>;
