// Turns the payload schemas into what runs for every Event: checks, and the rules of a gate. A test
// compares the checks with ajv.
import { isObject, memberPath } from '@aepkit/utils';

const RANK = { metadata: 1, redacted: 2, full: 3 };
/** Keywords of JSON Schema that this generator knows. */
const KEYWORDS =
  /^(?:\$\w+|title|description|x-aep-capture|type|enum|minimum|maximum|format|required|properties|items|if|then)$/;
/**
 * Tests for which `typeof` is not enough. `$` stands for the value. `Number.isInteger` would reject
 * 1e999, which is a JSON integer.
 */
const TYPE_TESTS = {
  object: 'isObject($)',
  array: 'Array.isArray($)',
  integer: "(typeof $ === 'number' && Math.trunc($) === $)",
};

const json = JSON.stringify;
const withMembers = (schemas) =>
  Object.entries(schemas).filter(([, schema]) => schema.properties !== undefined);

/** Returns the source of src/generated/validators.ts. */
export function validatorsSource(schemas) {
  const shared = new Map();
  const rows = withMembers(schemas).map(
    ([type, schema]) => `['${type}', ${checkFunction(schema, shared)}],`,
  );
  return `// @ts-nocheck
import { isRfc3339 } from '@aepkit/envelope';
import { isObject } from '@aepkit/utils';

import { type IssueList, report } from '../payload-issue.js';

const hasOwn = Object.hasOwn;
const wrongType = (list, path, type) => report(list, 'wrong-type', path, 'must be of type ' + type);
${[...shared].map(([title, code]) => `const check${title} = ${code};`).join('\n')}

/**
 * Checks of payloads by type. Types without members of their own accept any object, and have no
 * check.
 */
export const validators: ReadonlyMap<string, (data: unknown, list: IssueList, path: string) => void> = /* @__PURE__ */ new Map([\n${rows.join('\n')}\n]);
`;
}

/**
 * Returns the source of a function that checks a value. The title is dropped, or `checks` would
 * call this function again without end.
 */
function checkFunction({ title: _, ...schema }, shared) {
  return `(value, list, path) => {\n${[...checks(schema, 'value', '${path}', shared)].join('\n')}\n}`;
}

/**
 * Yields the statements that check one value. Objects with a title get one function, which is added
 * to `shared`.
 *
 * @param value name of the variable in the generated code
 * @param path path of the value, as the content of a template literal in the generated code
 */
function* checks(schema, value, path, shared) {
  const { title, minimum, maximum } = schema;
  const report = (test, code, detail, at = path) =>
    `if (${test}) report(list, '${code}', \`${at}\`, '${detail}');`;
  const has = (name) =>
    `(${value}[${json(name)}] !== undefined && hasOwn(${value}, ${json(name)}))`;
  const missing = (names = []) =>
    names.map((name) =>
      report(`!${has(name)}`, 'missing-member', 'is required', memberPath(name, path)),
    );
  for (const keyword of Object.keys(schema)) {
    if (!KEYWORDS.test(keyword)) throw new Error(`add a check for the keyword ${keyword}`);
  }
  if (title !== undefined) {
    const code = checkFunction(schema, shared);
    if ((shared.get(title) ?? code) !== code) {
      throw new Error(`two different schemas have the title ${title}`);
    }
    shared.set(title, code);
    return yield `check${title}(${value}, list, \`${path}\`);`;
  }
  if (schema.enum) {
    return yield report(
      schema.enum.map((each) => `${value} !== '${each}'`).join(' && '),
      'unknown-value',
      `must be one of ${schema.enum.join(', ')}`,
    );
  }
  const types = [schema.type].flat();
  const hasType = types
    .map((type) => (TYPE_TESTS[type] ?? `typeof $ === '${type}'`).replaceAll('$', value))
    .join(' || ');
  yield `if (!(${hasType})) wrongType(list, \`${path}\`, '${types.join(' or ')}');`;
  if (maximum !== undefined) {
    yield report(
      `typeof ${value} === 'number' && !(${value} <= ${maximum})`,
      'out-of-range',
      `must be <= ${maximum}`,
    );
  }
  if (minimum !== undefined) {
    yield report(
      `typeof ${value} === 'number' && !(${value} >= ${minimum})`,
      'out-of-range',
      `must be >= ${minimum}`,
    );
  }
  if (schema.format) {
    yield `else ${report(`!isRfc3339(${value})`, 'invalid-format', 'is not a date-time')}`;
  }
  // Each level of nesting adds an underscore to the name of its variable.
  const inner = `${value}_`;
  if (schema.items) {
    yield* [
      `else ${value}.forEach((${inner}, ${inner}at) => {`,
      ...checks(schema.items, inner, `${path}[\${${inner}at}]`, shared),
      '});',
    ];
  }
  if (schema.properties === undefined) return;
  yield 'else {';
  const conditions = Object.entries(schema.if?.properties ?? {}).map(
    ([name, member]) => `${has(name)} && ${value}[${json(name)}] === ${json(member.const)}`,
  );
  if (schema.then) {
    yield* [`if (${conditions.join(' && ')}) {`, ...missing(schema.then.required), '}'];
  }
  yield* missing(schema.required);
  for (const [name, member] of Object.entries(schema.properties)) {
    yield* [
      `if ${has(name)} {`,
      `const ${inner} = ${value}[${json(name)}];`,
      ...checks(member, inner, memberPath(name, path), shared),
      '}',
    ];
  }
  yield '}';
}

/** Returns the source of src/generated/gates.ts. */
export function gatesSource(schemas) {
  const rows = withMembers(schemas).map(([type, schema]) => `  ${json([type, gateTree(schema)])},`);
  return `import type { GateTree } from '../gate-tree.js';

/** Members above \`metadata\`, and those that are replaced below \`redacted\`, by type. */
export const gates: ReadonlyMap<string, GateTree> = /* @__PURE__ */ new Map<string, GateTree>([\n${rows.join('\n')}\n]);

/** Types whose schema has required members. */
export const requiredMembers: ReadonlySet<string> = /* @__PURE__ */ new Set(${json(Object.keys(schemas).filter((type) => schemas[type].required))});
`;
}

/** Returns the `GateTree` (src/gate-tree.ts) of an object schema. */
function gateTree({ properties = {} }) {
  return Object.entries(properties).flatMap(([name, schema]) => {
    const level = RANK[schema['x-aep-capture'] ?? 'metadata'];
    // A `$comment` such as `[metadata*] prompt` marks a member whose text is replaced below
    // `redacted`. See `Degraded` in src/table/nodes.ts.
    const degraded = /^\[metadata\*\] (\w+)$/.exec(schema.$comment ?? '')?.[1];
    const below = gateTree(schema.items ?? schema);
    // A gate keeps or removes such a member as a whole.
    if (level > RANK.metadata && below.length > 0) {
      throw new Error(`${name}: gated members inside a gated member`);
    }
    if (level > RANK.metadata) return [[name, level]];
    if (degraded !== undefined) return [[name, degraded]];
    return below.length === 0
      ? []
      : [[name, schema.items === undefined ? { members: below } : { elements: below }]];
  });
}
