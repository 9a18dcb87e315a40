import type { JsonObject } from '@aepkit/envelope';
import { isLinear } from '@aepkit/testkit/steps';
import { expect, it } from 'vitest';

import { readSpan, readTrace } from '../../src/otlp/genai.js';
import { AGENT, buildSpan, MODEL, TOOL } from './support.js';

const MESSAGE = 'llm.output_messages.999999999.message';
const CALL = `${MESSAGE}.tool_calls.999999999.tool_call.function`;
const readModel = (attributes: JsonObject) =>
  readSpan(buildSpan(2, 1, { ...MODEL, ...attributes }));

it('reads huge indexes without counting up to them', () => {
  const attributes = { [`${MESSAGE}.contents.999999999.message_content.text`]: 'Yes.' };
  expect(readModel(attributes).output).toBe('Yes.');
});

it('reads any number of flattened messages in linear time', () => {
  const scan = (run: string) => {
    const entries = Array.from(
      run,
      (text, index) => [`gen_ai.prompt.${index}.role`, text] as const,
    );
    return readModel(Object.fromEntries(entries));
  };
  expect(isLinear('a', scan)).toBe(true);
});

it('leaves JSON as text if it is too deep to unwrap', () => {
  const deep = `${'['.repeat(50_000)}${']'.repeat(50_000)}`;
  const input = `{"input_str":"","inputs":{"a":${deep}}}`;
  const output = `{"kwargs":{"tool_call_id":"1","content":${deep}}}`;
  const [turn] = readTrace([
    readModel({ [`${CALL}.arguments`]: `{"a":${deep}}` }),
    readSpan(buildSpan(3, 1, { ...TOOL, 'input.value': input, 'output.value': output })),
  ]);
  expect(turn?.steps[4]?.payload).toMatchObject({ tool_input: input, tool_response: output });
});

it("doesn't copy a huge argument name to each call", () => {
  const name = 'x'.repeat(100_000);
  const turns = readTrace([
    readModel({ [`${CALL}.name`]: 'shell', [`${CALL}.arguments`]: `{"${name}":"7"}` }),
    readSpan(buildSpan(3, 1, { ...TOOL, 'input.value': '7' })),
  ]);
  expect(JSON.stringify(turns).length).toBeLessThan(name.length);
});

it('finds a failure below any number of nested agents', () => {
  const chain = Array.from({ length: 10_000 }, (_, index) => buildSpan(index + 1, index, AGENT));
  const spans = [...chain, buildSpan(10_001, 10_000, AGENT, { error: 'broke' })];
  expect(readTrace(spans.map(readSpan))[0]?.steps[2]?.payload.error_details).toBe('broke');
});
