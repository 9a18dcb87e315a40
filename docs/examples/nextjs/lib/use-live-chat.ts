// Use this in place of `useChat`. It calls `onSent` once the server has a message, so clear the
// input only then.
import { connect, type Pending, type SocketClient } from '@aepkit/client';
import { useChat } from '@ai-sdk/react';
import { DefaultChatTransport, isTextUIPart, type TextUIPart, type UIMessage } from 'ai';
import { useEffect, useRef, useState } from 'react';

export function useLiveChat(id: string, onSent: () => void) {
  const api = `/api/chat?chat=${id}`;
  const transport = new DefaultChatTransport({
    api,
    prepareSendMessagesRequest: ({ messages }) => ({
      body: { text: messages.at(-1)?.parts.find(isTextUIPart)?.text },
    }),
    async fetch(url, init) {
      const response = await fetch(url, init).catch(() => undefined);
      if (!response || response.status >= 500) throw new Error("Your message couldn't be sent.");
      if (response.ok) onSent();
      return response;
    },
  });
  const { messages, setMessages, sendMessage, status, error, clearError } = useChat({
    id,
    transport,
    // If the response breaks off, the WebSocket brings the rest of the answer, or its failure.
    onFinish: ({ isDisconnect }) => void (isDisconnect && clearError()),
  });
  const isStreaming = status === 'submitted' || status === 'streaming';

  const client = useRef<SocketClient>(null);
  const [pending, setPending] = useState<Pending>();
  const [revision, setRevision] = useState(0);
  const [draft, setDraft] = useState<UIMessage>();
  const [liveError, setLiveError] = useState<Error>();
  const [failure, setFailure] = useState<Error>();
  const run = pending?.runs.at(-1);

  useEffect(() => {
    const opened = connect(`/aep?chat=${id}`);
    client.current = opened;
    function reload() {
      setLiveError(undefined);
      setRevision((count) => count + 1);
    }
    async function listen() {
      const events = opened.subscribe({
        filter: { type: ['run.*', 'session.*'] },
        onPending: setPending,
        onStatus: ({ type }) => (type === 'open' || type === 'gap') && reload(),
      });
      for await (const { type } of events) {
        if (type === 'run.started') setFailure(undefined);
        if (type === 'run.failed') setFailure(new Error('Something went wrong.'));
        if (type === 'run.started' || type === 'session.ended') reload();
      }
    }
    listen().catch(setLiveError);
    return () => void opened.close();
  }, [id]);

  useEffect(() => {
    // Listen before you load, or a turn could end unnoticed in between.
    if (revision === 0 || isStreaming) return;
    let isStale = false;
    async function load() {
      const response = await fetch(api);
      if (!response.ok) throw new Error("The chat couldn't be loaded.");
      const saved = await response.json();
      if (!isStale) setMessages(saved);
    }
    load().catch((error) => isStale || setLiveError(error));
    return () => {
      isStale = true;
    };
  }, [api, revision, isStreaming, setMessages]);

  useEffect(() => {
    if (!run?.session || isStreaming) return;
    const controller = new AbortController();
    followAnswer(client.current!, run.session, controller.signal, setDraft).catch(setLiveError);
    return () => controller.abort();
  }, [run, isStreaming]);

  return {
    messages: messages.map((each) =>
      each.id === draft?.id && !each.parts.some(isTextUIPart) ? draft : each,
    ),
    sendMessage,
    error: liveError ?? error ?? failure,
    canSend: pending !== undefined && !run && !isStreaming,
    requests: pending?.requests ?? [],
    respond: (request: Pending['requests'][number], option: 'allow' | 'deny') =>
      client.current?.respond(request, { option }).catch(setLiveError),
    stop: run && (() => client.current?.cancel(run).catch(setLiveError)),
  };
}

// Replay only the running turn. A whole chat's pieces would take far too long to load.
async function followAnswer(
  client: SocketClient,
  session: string,
  signal: AbortSignal,
  onChange: (answer: UIMessage) => void,
) {
  const parts = new Map<unknown, TextUIPart>();
  const filter = { session, type: 'x.aepkit.message.*' } as const;
  for await (const { type, subject, data } of client.subscribe({ filter, from: 'all', signal })) {
    const before = type === 'x.aepkit.message.delta' ? parts.get(subject)?.text : '';
    parts.set(subject, { type: 'text', text: (before ?? '') + (data?.text ?? '') });
    onChange({ id: session, role: 'assistant', parts: [...parts.values()] });
  }
}
