// Stands in for a real model, so that the example needs no key. It writes slowly on purpose, to
// give you time to reload the page or press Stop.
import { simulateReadableStream } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';

const WORD_MS = 120;
const MAX_MESSAGE_LENGTH = 2000;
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

const write = (kind, text) => [
  { type: `${kind}-start`, id: kind },
  ...text.split(/(?= )/).map((delta) => ({ type: `${kind}-delta`, id: kind, delta })),
  { type: `${kind}-end`, id: kind },
];

const finish = (unified) => ({
  type: 'finish',
  finishReason: { unified },
  usage: { inputTokens: {}, outputTokens: {} },
});

/** Real models don't always finish their answers, so a message can ask for a bad ending. */
function toChunks({ text, toolName, input }, message) {
  if (toolName) {
    const call = { toolCallId: crypto.randomUUID(), toolName, input: JSON.stringify(input) };
    return [...write('text', text), { type: 'tool-call', ...call }, finish('tool-calls')];
  }
  const half = text.slice(0, text.length / 2);
  if (/run out/i.test(message)) return [...write('text', half), finish('length')];
  if (/overthink/i.test(message)) return [...write('reasoning', half), finish('length')];
  if (/hang up/i.test(message)) return [...write('text', half), new Error('The connection broke.')];
  return [...write('text', text), finish('stop')];
}

export const scriptedModel = new MockLanguageModelV4({
  async doStream({ prompt, tools }) {
    const said = prompt.filter(({ role }) => role === 'user').map(({ content }) => content[0].text);
    if (said.some((text) => text.length > MAX_MESSAGE_LENGTH)) {
      throw new Error("The request exceeds the model's context.");
    }
    const wanted = reply(prompt.at(-1), prompt[0].content);
    const isPossible = !wanted.toolName || tools.some(({ name }) => name === wanted.toolName);
    const chunks = toChunks(isPossible ? wanted : { text: "I can't do that here." }, said.at(-1));
    const stream = simulateReadableStream({ chunks, chunkDelayInMs: WORD_MS });
    const transform = (chunk, to) => (chunk instanceof Error ? to.error(chunk) : to.enqueue(chunk));
    return { stream: stream.pipeThrough(new TransformStream({ transform })) };
  },
});
