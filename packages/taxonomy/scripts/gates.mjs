// Turns the capture levels in the payload schemas into the rules of a gate.

const RANK = { metadata: 1, redacted: 2, full: 3 };

/** Returns the source of src/generated/gates.ts. */
export function gatesSource(schemas) {
  const types = Object.keys(schemas);
  const withRequired = types.filter((type) => schemas[type].required !== undefined);
  const rows = types
    .filter((type) => schemas[type].properties !== undefined)
    .map((type) => `  ${JSON.stringify([type, gateTree(schemas[type])])},`);
  return `import type { GateTree } from '../gate-tree.js';

/** Members above \`metadata\`, and those that are replaced below \`redacted\`, by type. */
export const gates: ReadonlyMap<string, GateTree> = /* @__PURE__ */ new Map<string, GateTree>([\n${rows.join('\n')}\n]);

/** Types whose schema has required members. */
export const requiredMembers: ReadonlySet<string> = /* @__PURE__ */ new Set(${JSON.stringify(withRequired)});
`;
}

/** Returns the `GateTree` (src/gate-tree.ts) of an object schema. */
function gateTree({ properties = {} }) {
  return Object.entries(properties)
    .map(([name, schema]) => [name, gateNode(name, schema)])
    .filter(([, node]) => node !== undefined);
}

/** Returns the `GateNode` of a member, or `undefined` if it needs no rule. */
function gateNode(name, schema) {
  const level = RANK[schema['x-aep-capture'] ?? 'metadata'];
  const below = gateTree(schema.items ?? schema);
  if (level > RANK.metadata) {
    // A gate keeps or removes such a member as a whole.
    if (below.length > 0) throw new Error(`${name}: gated members inside a gated member`);
    return level;
  }

  // A `$comment` such as `[metadata*] prompt` marks a member whose text is replaced below
  // `redacted`. See `Degraded` in src/table/nodes.ts.
  const degraded = /^\[metadata\*\] (\w+)$/.exec(schema.$comment ?? '')?.[1];
  if (degraded !== undefined) return degraded;

  if (below.length === 0) return undefined;
  return schema.items === undefined ? { members: below } : { elements: below };
}
