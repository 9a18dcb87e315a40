import type { AepEvent } from '@aepkit/envelope';
import { isObject, memberPath } from '@aepkit/envelope/internal';
import { checkEmission, type PayloadIssue, payloadSchemas, validatePayload } from '@aepkit/taxonomy';

/** Returns the problems of a single Event: an invalid payload, and members that an emitter must not send. */
export function eventIssues(event: AepEvent): PayloadIssue[] {
  return [...validatePayload(event), ...checkEmission(event)];
}

/** Returns a validation issue in one line. Some messages start with the path, which would then appear twice. */
export function issueText({ code, path, message }: { readonly code: string; readonly path: string; readonly message: string }): string {
  const prefix = `${path}: `;
  return `${code} at ${path}: ${message.startsWith(prefix) ? message.slice(prefix.length) : message}`;
}

interface Members {
  readonly properties?: Readonly<Record<string, Members>>;
}

/**
 * Returns the paths of members that the schema of the type does not list. They are allowed (AEP-0002 §5). But in a payload that was typed by hand,
 * they are usually mistakes. And they count as `metadata`, so every reader sees them.
 */
export function unknownMembers({ type, data }: AepEvent): string[] {
  const schema = new Map<string, Members>(Object.entries(payloadSchemas)).get(type);
  return data === undefined || schema === undefined ? [] : below(data, schema, '$.data');
}

function below(value: unknown, { properties }: Members, path: string): string[] {
  if (properties === undefined || !isObject(value)) return [];
  return Object.entries(value).flatMap(([name, member]) => {
    const at = memberPath(name, path);
    const known = Object.hasOwn(properties, name) ? properties[name] : undefined;
    return known === undefined ? [at] : below(member, known, at);
  });
}
