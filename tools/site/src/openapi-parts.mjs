// Shorthands for the OpenAPI description.
export const ref = (name) => ({ $ref: `#/components/schemas/${name}` });
export const json = (schema) => ({ 'application/json': { schema } });
export const string = (description) => ({ type: 'string', description });
export const count = (description) => ({ type: 'integer', minimum: 0, description });
export const strings = (description) => ({ type: 'array', items: { type: 'string' }, description });
export const query = (name, description, schema) => ({ name, in: 'query', description, schema });
export const refusal = (description) => ({ description, content: json(ref('Error')) });

export const UNAUTHORIZED = refusal('The token is missing or wrong.');
export const WRONG_HOST = refusal("The `Host` header isn't one of the server's names.");
export const UNAVAILABLE = {
  ...refusal("The server is closing or overloaded, or can't reach its log. Try again."),
  headers: {
    'Retry-After': { description: 'Seconds to wait.', required: true, schema: { type: 'string' } },
  },
};
