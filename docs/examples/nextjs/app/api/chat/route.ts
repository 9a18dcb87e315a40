// Each answer starts as an empty message, whose id is also the name of its session. The route opens
// and ends that session itself, so that even a stopped answer is saved before the tabs look for it.
import { observe, pruneUnanswered } from '@aepkit/ai-sdk';
import {
  consumeStream,
  convertToModelMessages,
  createUIMessageStreamResponse,
  generateId,
  isToolUIPart,
  streamText,
  toUIMessageStream,
  type UIMessage,
} from 'ai';
import { after } from 'next/server';
import { z } from 'zod';

import { agentFor } from '@/lib/agent';
import { findChat } from '@/lib/login';
import { loadMessages, saveMessage } from '@/lib/messages';

const Body = z.object({ text: z.string().trim().min(1).max(10_000) });

export async function GET(request: Request) {
  const chat = await findChat(request);
  if (!chat) return new Response('Please log in.', { status: 401 });
  return Response.json(await loadMessages(chat.name));
}

export async function POST(request: Request) {
  const chat = await findChat(request);
  if (!chat) return new Response('Please log in.', { status: 401 });
  // A page on another origin can post with the user's cookie, but not with this type.
  if (!request.headers.get('content-type')?.startsWith('application/json')) {
    return new Response('Please send JSON.', { status: 415 });
  }
  const { data } = Body.safeParse(await request.json().catch(() => null));
  if (!data) return new Response('That message is empty or too long.', { status: 400 });

  const parts = [{ type: 'text' as const, text: data.text }];
  await saveMessage(chat.name, { id: generateId(), role: 'user', parts });
  const history = (await loadMessages(chat.name)).map(settleCalls);
  const messages = await convertToModelMessages(history, { ignoreIncompleteToolCalls: true });

  const session = await live.emitter.session({ prefix: chat.name });
  const answer: UIMessage = { id: session.name, role: 'assistant', parts: [] };
  await saveMessage(chat.name, answer);

  const agent = agentFor(chat.user);
  const observed = observe<typeof agent.tools>({
    session,
    stream: true,
    abortSignal: live.shutdown,
    ask: (call) =>
      call.toolName === 'cancelOrder' && {
        prompt: `Cancel order ${call.input.order}?`,
        timeoutMs: 10 * 60_000,
      },
  });
  const result = streamText({
    ...agent,
    ...observed,
    messages: pruneUnanswered(messages),
    abortSignal: observed.signal,
    // Save each call before it runs, so that a crash can't erase it.
    async onToolExecutionStart({ toolCall: { toolName, toolCallId, input } }) {
      answer.parts.push({ type: `tool-${toolName}`, state: 'input-available', toolCallId, input });
      await saveMessage(chat.name, answer);
    },
  });

  return createUIMessageStreamResponse({
    stream: toUIMessageStream({
      stream: result.stream,
      generateMessageId: () => session.name,
      redactToolErrors: true, // their messages can contain secrets
      // Save first, because every tab reloads the messages when the session ends.
      onEnd: ({ responseMessage }) =>
        saveMessage(chat.name, responseMessage).finally(() => session.end()),
    }),
    // The turn has to carry on, and be saved, even if this tab is closed.
    consumeSseStream: (copy) => after(consumeStream(copy)),
    keepAliveMs: 15_000, // or a proxy would hang up while the user decides
  });
}

// A call that was cut short may still have taken effect. If it were dropped from the history,
// the model could repeat it.
function settleCalls(message: UIMessage): UIMessage {
  const parts = message.parts.map((part): typeof part => {
    if (!isToolUIPart(part)) return part;
    const { state } = part;
    const isPartial = state === 'output-available' && part.preliminary;
    if (state !== 'input-available' && state !== 'approval-responded' && !isPartial) return part;
    const outcome = { errorText: 'Outcome unknown.', output: undefined, approval: undefined };
    return { ...part, ...outcome, state: 'output-error' };
  });
  return { ...message, parts };
}
