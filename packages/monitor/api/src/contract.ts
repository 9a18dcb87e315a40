import type { Scope } from '@aepkit/access';
import type { TProperties, TSchema } from 'typebox';

import type { Data } from './schema.js';

/** Methods that a route can have. */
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
  /** One phrase for people. */
  readonly summary: string;
  /** Scope that the caller needs. `open`: none. */
  readonly scope: Scope | 'open';
  /** Parameters of path and query, by name. Those of the query are optional. */
  readonly parameters?: Parameters;
  /** JSON object in the body of the request. */
  readonly body?: Body;
  /** Default: 65,536. */
  readonly maxBodyBytes?: number;
  /** Error code for a JSON object that does not fit `body`. Default: `invalid-body`. */
  readonly invalidBodyCode?: string;
  /** Body of the response. For `text/event-stream`: the data of one message. */
  readonly response: Result;
  /** Default: 200. */
  readonly status?: number;
  /** Further headers of the response. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Default: `application/json`. */
  readonly contentType?: ContentType;
}

/** A route, as server, client and OpenAPI document know it. */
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

/** Contracts by their names. */
export type RouteTable = Readonly<Record<string, Contract>>;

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
  // eslint-disable-next-line @typescript-eslint/no-empty-object-type -- no names of parameters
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

/** Returns contracts by their names. The type of such a table is all that a client needs. */
export function routeTable<Contracts extends readonly Contract[]>(
  ...contracts: Contracts
): { readonly [Each in Contracts[number] as Each['name']]: Each } {
  return Object.fromEntries(contracts.map((contract) => [contract.name, contract])) as never;
}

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

/** The parameters and the `body` that a client gives. */
export type RequestInput<C extends Contract> = Values<ParametersOf<C>, PathNames<C['name']>> &
  BodyInput<C>;

/** The parameters and the `body` that a handler gets. Defaults are filled in. */
export type HandlerInput<C extends Contract> = Values<
  ParametersOf<C>,
  PathNames<C['name']> | NamesWithDefault<ParametersOf<C>>
> &
  BodyInput<C>;

/** The data in the response of a route. */
export type ResponseData<C extends Contract> = Data<C['response']>;
