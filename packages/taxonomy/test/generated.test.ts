import { readFileSync } from 'node:fs';

import { describe, expect, it } from 'vitest';

// @ts-expect-error The generator is plain JavaScript.
import { generate } from '../scripts/generate.mjs';
import { gates } from '../src/generated/gates.js';
import { validators } from '../src/generated/validators.js';
import { type PayloadSchema, payloadSchemas, registry } from '../src/index.js';

const current = (name: string): string =>
  readFileSync(new URL(`../src/generated/${name}`, import.meta.url), 'utf8');

describe('generated code', () => {
  const files = generate(payloadSchemas, registry) as Record<string, string>;

  it.each(['payloads.ts', 'gates.ts', 'validators.ts'])(
    '%s is up to date with the payload table',
    (name) => {
      expect(files[name]).toBe(current(name));
    },
  );

  it('generated code does not use eval or require', () => {
    expect(current('validators.ts')).not.toMatch(/\brequire\(|\beval\(|new Function/);
  });

  it('the generator fails for a keyword without a code', () => {
    const schema: PayloadSchema = {
      type: 'object',
      properties: { a: { type: 'string', pattern: 'x' } as PayloadSchema },
    };
    expect(() => generate({ 'tool.denied': schema }, registry) as unknown).toThrow(/pattern|ajv/);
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
    expect([...validators.keys()]).toEqual(withMembers);
  });
});
