import type { TSchema } from 'typebox';

import type { Data } from '../schema.js';
import { createValidator } from './validation.js';

type Result<T> = { readonly value: T } | { readonly issues: readonly { message: string }[] };

/** The Standard Schema interface, as far as we implement it. */
export interface StandardSchema<T> {
  /** The wrapped schema, which a test compares with the one on record for a state's version. */
  readonly source: TSchema;
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: 'aepkit';
    readonly validate: (value: unknown) => Promise<Result<T>>;
  };
}

/** Wraps a TypeBox schema for anything that takes a Standard Schema, such as `host.state`. */
export function standardSchema<Schema extends TSchema>(
  schema: Schema,
): StandardSchema<Data<Schema>> {
  const findProblem = createValidator(schema);
  async function validate(value: unknown): Promise<Result<Data<Schema>>> {
    const message = await findProblem(value);
    return message === undefined ? { value: value as Data<Schema> } : { issues: [{ message }] };
  }
  return { source: schema, '~standard': { version: 1, vendor: 'aepkit', validate } };
}
