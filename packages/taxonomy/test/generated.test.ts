import { readFileSync } from 'node:fs';

import { describe, expect, it } from 'vitest';

import { payloadChecks } from '#payload-checks';

// @ts-expect-error The generator is plain JavaScript.
import { checksSource } from '../scripts/checks.mjs';
// @ts-expect-error The generator is plain JavaScript.
import { generate } from '../scripts/generate.mjs';
import { gates } from '../src/generated/gates.js';
import { type PayloadSchema, payloadSchemas, registry } from '../src/index.js';

const current = (name: string): string =>
  readFileSync(new URL(`../src/generated/${name}`, import.meta.url), 'utf8');

describe('generated code', () => {
  const files = generate(payloadSchemas, registry) as Record<string, string>;

  it.each(['payloads.ts', 'gates.ts', 'members.ts'])(
    '%s is up to date with the payload table',
    (name) => {
      expect(files[name]).toBe(current(name));
    },
  );

  it('the payload checks stop collecting errors in a long list', () => {
    const check = payloadChecks.get('resource.retrieval.returned')!;
    check.call({ maxErrors: 10 }, { documents: Array<number>(1000).fill(1) });
    expect(check.errors).toHaveLength(10);
  });

  it('the generator fails for a keyword without a code', () => {
    const schema: PayloadSchema = {
      type: 'object',
      properties: { a: { type: 'string', pattern: 'x' } as PayloadSchema },
    };
    expect(() => checksSource({ 'tool.denied': schema }) as unknown).toThrow(/pattern/);
  });

  it('the generator rejects gated members inside a gated member', () => {
    const inner = { type: 'string', 'x-aep-capture': 'full' } as const;
    const schema: PayloadSchema = {
      type: 'object',
      properties: { a: { type: 'object', properties: { b: inner }, 'x-aep-capture': 'redacted' } },
    };
    expect(() => generate({ 'tool.denied': schema }, registry) as unknown).toThrow(
      /gated members inside/,
    );
  });

  it('the generator rejects two different objects with the same title', () => {
    const object = (type: 'string' | 'number'): PayloadSchema => ({
      title: 'Twin',
      type: 'object',
      properties: { a: { type } },
    });
    const schema: PayloadSchema = {
      type: 'object',
      properties: { a: object('string'), b: object('number') },
    };
    expect(() => generate({ 'tool.denied': schema }, registry) as unknown).toThrow(/Twin/);
  });

  it('there is a check and a gate for exactly those schemas that have members', () => {
    const withMembers = Object.entries(payloadSchemas)
      .filter(([, schema]) => schema.properties !== undefined)
      .map(([type]) => type);
    expect([...gates.keys()]).toEqual(withMembers);
    expect([...payloadChecks.keys()]).toEqual(withMembers);
  });
});
