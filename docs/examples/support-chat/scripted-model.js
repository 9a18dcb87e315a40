// Stands in for a real model, so that the example needs no key. It writes slowly on purpose, to
// give you time to reload the page or press Stop.
import { simulateReadableStream } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';

const WORD_MS = 120;
const GREETING =
  'Thanks for writing! Orders leave our warehouse within two days, and usually arrive within five. ' +
  'If your tea is late, damaged or just not what you had hoped for, tell me the order number and ' +
  'your email address, and ask me for a refund. I will check with you before any money moves.';

/** Returns what to say, and the refund to ask for, if any. */
function reply({ role, content: [part] }) {
  if (role === 'tool') {
    const isDone = part.output.value === 'refunded';
    return { text: isDone ? 'Done! The money is on its way.' : "Okay, I haven't refunded it." };
  }
  if (!/refund/i.test(part.text)) return { text: GREETING };
  const [email = 'kim@example.com'] = /[\w.+-]+@[\w.-]*\w/.exec(part.text) ?? [];
  const order = Number(/\d+/.exec(part.text.replace(email, ''))?.[0] ?? 1042);
  const text = `I'm sorry about that. I found order ${order}, and it can be refunded in full. I just need your go-ahead.`;
  return { text, refund: { order, email } };
}

export const scriptedModel = new MockLanguageModelV4({
  async doStream({ prompt }) {
    const { text, refund } = reply(prompt.at(-1));
    const call = { toolCallId: crypto.randomUUID(), toolName: 'refund' };
    const chunks = [
      { type: 'text-start', id: 'text' },
      ...text.split(/(?= )/).map((delta) => ({ type: 'text-delta', id: 'text', delta })),
      { type: 'text-end', id: 'text' },
      ...(refund ? [{ type: 'tool-call', ...call, input: JSON.stringify(refund) }] : []),
      {
        type: 'finish',
        finishReason: { unified: refund ? 'tool-calls' : 'stop' },
        usage: { inputTokens: {}, outputTokens: {} },
      },
    ];
    return { stream: simulateReadableStream({ chunks, chunkDelayInMs: WORD_MS }) };
  },
});
