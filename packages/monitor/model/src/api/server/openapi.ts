import { isObject } from '@aepkit/utils';

import type { Contract } from '../contract.js';
import { ERROR, type JsonSchema } from '../schema.js';

/** The `info` object of an OpenAPI document. */
export interface ApiInfo {
  readonly title: string;
  readonly version: string;
  readonly description?: string;
}

const SECURITY_SCHEMES = {
  token: {
    type: 'http',
    scheme: 'bearer',
    description:
      'The token in the file `owner-token` of the data folder, or a configured token. ' +
      'For the scopes `control` and `owner`, trade the first at `POST /write-proof`. ' +
      'Without one, programs on the same machine can read names and numbers.',
  },
};

/** Builds an OpenAPI 3.1 document. Schemas with a `title` become components. */
export function describeApi(contracts: Iterable<Contract>, info: ApiInfo): Record<string, unknown> {
  const components = new Components();
  const paths: Record<string, Record<string, object>> = {};
  for (const contract of contracts) {
    const operation = buildOperation(contract, components);
    paths[contract.path] = { ...paths[contract.path], [contract.method.toLowerCase()]: operation };
  }

  return {
    openapi: '3.1.0',
    info,
    servers: [{ url: '/' }],
    paths,
    components: {
      securitySchemes: SECURITY_SCHEMES,
      schemas: Object.fromEntries(components.schemas),
    },
  };
}

function buildOperation(contract: Contract, components: Components): object {
  const { summary, scope, body, response, contentType, status = 200 } = contract;
  const content = (type: string, schema: JsonSchema): object => ({
    [type]: { schema: components.convert(schema) },
  });

  const parameters = Object.entries<JsonSchema>(contract.parameters ?? {}).map(
    ([name, { description, ...schema }]) => {
      const isInPath = contract.path.includes(`{${name}}`);
      return { name, in: isInPath ? 'path' : 'query', description, required: isInPath, schema };
    },
  );
  return {
    summary,
    security: scope === 'open' ? [] : [{ token: [scope] }],
    parameters,
    requestBody: body && { required: true, content: content('application/json', body) },
    responses: {
      [status]: { description: 'The response', content: content(contentType, response) },
      default: { description: 'An error', content: content('application/json', ERROR) },
    },
  };
}

/** Converts schemas for the document, and collects those with a title. */
class Components {
  readonly schemas = new Map<string, object>();

  /** Returns a copy of a schema, or of any part of one. */
  convert(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((item) => this.convert(item));
    if (!isObject(value)) return value;

    const entries = Object.entries(value).map(
      ([name, part]) => [name, this.convert(part)] as const,
    );
    const schema = withPrefixItems(Object.fromEntries(entries));
    return typeof value.title === 'string' ? this.#toReference(value.title, schema) : schema;
  }

  #toReference(title: string, schema: object): object {
    const existing = this.schemas.get(title) ?? schema;
    // Two plugins can use the same title for different schemas, so the second stays inline.
    if (JSON.stringify(existing) !== JSON.stringify(schema)) return schema;

    this.schemas.set(title, schema);
    return { $ref: `#/components/schemas/${title}` };
  }
}

/** TypeBox emits draft 7 tuples, but OpenAPI 3.1 uses JSON Schema 2020-12. */
function withPrefixItems(schema: Readonly<Record<string, unknown>>): object {
  if (!Array.isArray(schema.items)) return schema;
  const { items, additionalItems, ...rest } = schema;
  return { ...rest, prefixItems: items, items: additionalItems };
}
