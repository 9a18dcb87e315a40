// Stands in for a real model, so that the example needs no key. It writes slowly on purpose, to
// give you time to reload the page or press Stop.
import { simulateReadableStream } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';

const WORD_MS = 120;
const GREETING =
  'Thanks for writing! Orders leave our warehouse within two days, and usually arrive within ' +
  'five. I can list your orders, cancel one that is still being packed, or ask a manager to ' +
  'refund one that was not what you had hoped for. Just tell me the order number.';

/** Returns what to say, and the tool to call, if any. */
function reply({ role, content: [{ text, output }] }, instructions) {
  if (role === 'tool') return { text: describe(output) };
  if (instructions.includes('news:')) {
    return instructions.includes('approved')
      ? { text: 'Good news! The money is on its way back to your card.' }
      : { text: "I'm sorry that I couldn't get you this refund. Can I help with anything else?" };
  }
  const order = Number(/\d+/.exec(text)?.[0]);
  if (order && /cancel/i.test(text)) {
    return {
      text: `Of course. I can cancel order ${order} if it hasn't left our warehouse. I just need your go-ahead.`,
      toolName: 'cancelOrder',
      input: { order },
    };
  }
  if (order && /refund/i.test(text)) {
    return {
      text: "I'm sorry about that. Let me request a refund.",
      toolName: 'requestRefund',
      input: { order, reason: text.slice(0, 200) },
    };
  }
  if (!/order|cancel|refund/i.test(text)) return { text: GREETING };
  return { text: 'Let me look up your orders.', toolName: 'listOrders', input: {} };
}

function describe({ value = "Okay, I've left it as it is." }) {
  if (!Array.isArray(value)) return value;
  const lines = value.map(({ id, product, status }) => `${id}: ${product} (${status})`);
  return `${lines.join('\n')}\n\nTo cancel or refund one, ask me with its number.`;
}

export const scriptedModel = new MockLanguageModelV4({
  async doStream({ prompt, tools }) {
    const wanted = reply(prompt.at(-1), prompt[0].content);
    const isPossible = !wanted.toolName || tools.some(({ name }) => name === wanted.toolName);
    const { text, toolName, input } = isPossible ? wanted : { text: "I can't do that here." };
    const call = { toolCallId: crypto.randomUUID(), toolName, input: JSON.stringify(input) };
    const chunks = [
      { type: 'text-start', id: 'text' },
      ...text.split(/(?= )/).map((delta) => ({ type: 'text-delta', id: 'text', delta })),
      { type: 'text-end', id: 'text' },
      ...(toolName ? [{ type: 'tool-call', ...call }] : []),
      {
        type: 'finish',
        finishReason: { unified: toolName ? 'tool-calls' : 'stop' },
        usage: { inputTokens: {}, outputTokens: {} },
      },
    ];
    return { stream: simulateReadableStream({ chunks, chunkDelayInMs: WORD_MS }) };
  },
});
