// Runs where the package is installed alone: see tools/packaging/README.md.
import { jsonSchema, tool } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';

// No collector runs there, and the program must work all the same.
process.env.AEP_DATA = 'no-collector';

export const expected = 'It has shipped.';

export async function run({ programs: [{ support }] }) {
  const model = new MockLanguageModelV4({
    doGenerate: {
      content: [{ type: 'text', text: expected }],
      finishReason: { unified: 'stop' },
      usage: { inputTokens: { total: 10 }, outputTokens: { total: 4 } },
      warnings: [],
    },
  });
  const refund = tool({ inputSchema: jsonSchema({ type: 'object' }), execute: () => 'refunded' });
  return await support(model, { refund }, 'Where is order 7?');
}
