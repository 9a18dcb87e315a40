// Lists the members that each payload schema knows, so that a bundle needn't include the schemas.

/** Returns the source of src/generated/members.ts. */
export function membersSource(schemas) {
  const rows = Object.entries(schemas)
    .filter(([, schema]) => schema.properties !== undefined)
    .map(([type, schema]) => `  ${JSON.stringify([type, memberTree(schema)])},`);
  return `
/** An object's listed members. For a list, the tree describes its elements. 0 ends the search. */
export interface MemberTree {
  readonly [name: string]: MemberTree | 0;
}

/** The members that the schemas list, by type. */
export const listedMembers: ReadonlyMap<string, MemberTree> = /* @__PURE__ */ new Map<string, MemberTree>([\n${rows.join('\n')}\n]);
`;
}

function memberTree({ properties = {} }) {
  return Object.fromEntries(
    Object.entries(properties).map(([name, schema]) => [name, memberNode(schema)]),
  );
}

/** Content is redacted as a whole, so only objects at `metadata` need a tree. */
function memberNode(schema) {
  const isContent = (schema['x-aep-capture'] ?? 'metadata') !== 'metadata' || '$comment' in schema;
  const object = schema.items ?? schema;
  return isContent || object.type !== 'object' ? 0 : memberTree(object);
}
