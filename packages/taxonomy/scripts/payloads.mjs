// Creates the TypeScript types of the payloads from their schemas.

/** Returns the source of src/generated/payloads.ts. */
export function payloadsSource(schemas, registry) {
  const shared = new Map();
  const payloads = Object.entries(schemas).map(([type, schema]) => {
    const summary = registry.find((entry) => entry.type === type)?.summary ?? schema.description;
    return `  /** ${summary} */\n  readonly '${type}': ${objectType(schema, shared, '  ')};\n`;
  });
  const objects = [...shared].map(
    ([title, text]) =>
      `/** A common payload object (AEP-0002 §5.2). */\nexport type ${title} = ${text};\n`,
  );
  const reserved = registry.filter((entry) => !entry.hasSchema).map((entry) => `'${entry.type}'`);
  return `import type { JsonObject } from '@aepkit/envelope';

${objects.join('\n')}
/** \`data\` by type (AEP-0002 §5). Payloads may have further members, which are not typed. */
export interface Payloads {
${payloads.join('')}}

/** A type with a payload schema. */
export type PayloadType = keyof Payloads;

/** A registered type of AEP 0.1. Two of them are reserved and have no schema. */
export type CoreType = Exclude<PayloadType, \`x.\${string}\`> | ${reserved.join(' | ')};

/**
 * The payload of a type.
 *
 * @example
 * const data: PayloadOf<'tool.completed'> = { tool: { name: 'Bash' }, duration_ms: 12 };
 */
export type PayloadOf<Type extends PayloadType> = Payloads[Type];
`;
}

/**
 * Returns the source of an object type. Objects with a title are added to `shared`, and declared
 * once.
 */
function objectType(schema, shared, indent) {
  const members = Object.entries(schema.properties ?? {});
  if (members.length === 0) return 'JsonObject';
  const inner = `${indent}  `;
  const lines = members.map(([name, member]) => {
    const key = /^[a-z_]+$/.test(name) ? name : `'${name}'`;
    const optional = schema.required?.includes(name) ? '' : '?';
    return `${comment(member, inner)}${inner}readonly ${key}${optional}: ${typeSource(member, shared, inner)};\n`;
  });
  return `{\n${lines.join('')}${indent}}`;
}

function typeSource(schema, shared, indent) {
  if (schema.enum !== undefined) return schema.enum.map((value) => `'${value}'`).join(' | ');
  if (schema.title !== undefined) {
    const source = objectType(schema, shared, '');
    if (shared.has(schema.title) && shared.get(schema.title) !== source) {
      throw new Error(`two different schemas have the title ${schema.title}`);
    }
    shared.set(schema.title, source);
    return schema.title;
  }
  if (schema.type === 'object') return objectType(schema, shared, indent);
  if (schema.type === 'integer') return 'number';
  if (schema.type !== 'array') {
    return [schema.type].flat().join(' | ').replace('object', 'JsonObject');
  }
  const item = typeSource(schema.items, shared, indent);
  return `readonly ${item.includes('|') ? `(${item})` : item}[]`;
}

/**
 * Returns the comment of a member: its capture level unless that is `metadata`, its description and
 * its bounds.
 */
function comment(schema, indent) {
  const parts = [];
  const level = schema['x-aep-capture'];
  if (level !== undefined && level !== 'metadata') parts.push(`Needs capture level \`${level}\`.`);
  if (schema.description !== undefined) parts.push(schema.description);
  if (schema.type === 'integer' && schema.minimum === 0) parts.push('A non-negative integer.');
  else if (schema.type === 'integer') parts.push('Integer.');
  else if (schema.maximum !== undefined) parts.push(`${schema.minimum} to ${schema.maximum}.`);
  else if (schema.minimum === 0) parts.push('Non-negative.');
  return parts.length === 0 ? '' : `${indent}/** ${parts.join(' ')} */\n`;
}
