import { readFileSync } from 'node:fs';

import { describe, expect, it } from 'vitest';

import { requiredMembers } from '../src/generated/gates.js';
import { type PayloadSchema, payloadSchemas, registry } from '../src/index.js';

// These tests compare the code with the tables in our copy of AEP-0002, in both directions.
const spec = readFileSync(new URL('../../../spec/aep-0002-taxonomy.md', import.meta.url), 'utf8');
const cells = (line: string): string[] =>
  line
    .split(/(?<!\\)\|/)
    .slice(1, -1)
    .map((cell) => cell.trim());
const code = (cell: string): string => /`([^`]+)`/.exec(cell)![1]!;

interface Row {
  readonly path: string;
  readonly kind: string;
  readonly required: boolean;
  readonly level: string;
  readonly degraded: boolean;
}

function specRows(): Map<string, Row[]> {
  const tables = new Map<string, Row[]>();
  const part = spec.slice(
    spec.indexOf('## 8. Payload tables'),
    spec.indexOf('### 8.5 Reserved types'),
  );
  for (const section of part.split('\n#### ').slice(1)) {
    const rows = section
      .split('\n')
      .filter((line) => line.startsWith('| `'))
      .map((line) => {
        const [path, kind, required, level] = cells(line) as [string, string, string, string];
        return {
          path: code(path),
          kind: kind.replaceAll('`', '').replaceAll('\\', ''),
          required: required.includes('yes'),
          level: level.replace(/[*]/g, ''),
          degraded: level === 'metadata*',
        };
      });
    tables.set(code(section), rows);
  }
  return tables;
}

function kindOf(schema: PayloadSchema): string {
  if (schema.enum !== undefined) return `enum: ${schema.enum.join(' | ')}`;
  if (schema.type === 'array') return `array of ${kindOf(schema.items!)}`;
  if (Array.isArray(schema.type)) return schema.type.join(' or ');
  const bounds =
    schema.minimum === undefined
      ? ''
      : ` ≥ ${schema.minimum}${schema.maximum === undefined ? '' : `, ≤ ${schema.maximum}`}`;
  return `${schema.type as string}${bounds}${schema.format === undefined ? '' : ` (${schema.format})`}`;
}

function ourRows(schema: PayloadSchema, prefix = ''): Row[] {
  return Object.entries(schema.properties ?? {}).flatMap(([name, member]) => {
    const path = prefix + name;
    const row = {
      path,
      kind: kindOf(member),
      required: schema.required?.includes(name) ?? false,
      level: member['x-aep-capture']!,
      degraded: member.$comment !== undefined,
    };
    return [
      row,
      ...ourRows(member, `${path}.`),
      ...(member.items === undefined ? [] : ourRows(member.items, `${path}[].`)),
    ];
  });
}

describe('the registry', () => {
  const rows = spec
    .slice(spec.indexOf('## 5. Type index'), spec.indexOf('## 6. Capture gating'))
    .split('\n')
    .filter((line) => line.startsWith('| `'))
    .map(cells);

  it('registry agrees with the specification about status, scope, schema and experimental types [T-001]', () => {
    expect(rows).toHaveLength(46);
    const stated = rows.map(([type, status, experimental, scope, , schema]) => ({
      type: code(type!),
      status,
      experimental: experimental === 'yes',
      scope,
      hasSchema: schema === 'yes',
    }));
    const ours = registry.map(({ type, status, experimental, scope, hasSchema }) => ({
      type,
      status,
      experimental,
      scope,
      hasSchema,
    }));
    expect(ours).toEqual(expect.arrayContaining(stated));
    expect(ours).toHaveLength(stated.length);
  });
});

describe('the payload schemas', () => {
  const tables = specRows();

  it('exactly the types with a schema in the specification have one', () => {
    const coreTypes = Object.keys(payloadSchemas).filter((type) => !type.startsWith('x.'));
    expect(coreTypes.sort()).toEqual([...tables.keys()].sort());
    expect(tables.size).toBe(44);
  });

  it.each([...tables])(
    'the schema of %s has every member with its type, level, and whether it is required',
    (type, stated) => {
      const ours = ourRows(payloadSchemas[type as keyof typeof payloadSchemas]);
      const byPath = (a: Row, b: Row): number => (a.path < b.path ? -1 : 1);
      expect([...ours].sort(byPath)).toEqual([...stated].sort(byPath));
    },
  );

  it('schemas allow further members [T-126]', () => {
    expect(JSON.stringify(payloadSchemas)).not.toMatch(
      /additionalProperties|unevaluated|propertyNames/,
    );
  });

  it('schemas of assessments do not repeat the subject of the Event [T-160]', () => {
    const names = Object.entries(payloadSchemas)
      .filter(([type]) => type.startsWith('assessment.'))
      .flatMap(([, schema]) => ourRows(schema).map(({ path }) => path));
    expect(names.length).toBeGreaterThan(10);
    expect(
      names.filter((name) =>
        /target|session|run|step|subject|cause|(?:event|call|message|response)_?id/.test(name),
      ),
    ).toEqual([]);
  });

  it('every required member is at metadata, so that gate keeps payloads valid', () => {
    const rows = Object.values(payloadSchemas).flatMap((schema) => ourRows(schema));
    expect(rows.filter((row) => row.required && row.level !== 'metadata')).toEqual([]);
  });

  it('requiredMembers agrees with the schemas', () => {
    const required = Object.entries(payloadSchemas)
      .filter(([, schema]) => schema.required !== undefined)
      .map(([type]) => type);
    expect([...requiredMembers].sort()).toEqual(required.sort());
  });
});
