'use client';

import { isTextUIPart } from 'ai';
import { type SyntheticEvent, useRef } from 'react';

import { useLiveChat } from '@/lib/use-live-chat';

export default function Chat() {
  const form = useRef<HTMLFormElement>(null);
  // 'support' is the chat's id. If users switch between chats, also make it this component's `key`.
  const chat = useLiveChat('support', () => form.current?.reset());
  const { messages, sendMessage, canSend, requests, respond, stop, error } = chat;
  function send(event: SyntheticEvent) {
    event.preventDefault();
    sendMessage({ text: form.current?.text.value });
  }

  return (
    <main className="mx-auto flex h-dvh w-full max-w-xl flex-col gap-4 p-6">
      <div className="flex grow flex-col-reverse overflow-y-auto">
        <div className="space-y-4">
          {messages.map(({ id, role, parts }) => (
            <article key={id} className={role === 'user' ? 'font-bold' : 'whitespace-pre-wrap'}>
              {parts.filter(isTextUIPart).map(({ text }, index) => (
                // With a text node for each word, a selection survives while the answer grows.
                <p key={index}>{id === messages.at(-1)?.id ? text.split(/(?=\s)/) : text}</p>
              ))}
            </article>
          ))}
        </div>
      </div>
      {requests.map((request) => (
        <div key={request.id} className="flex gap-4 rounded bg-amber-400/25 p-3">
          <p className="grow">{request.data?.prompt}</p>
          <button onClick={() => respond(request, 'allow')}>Allow</button>
          <button onClick={() => respond(request, 'deny')}>Deny</button>
        </div>
      ))}
      {error && <p role="alert">{error.message}</p>}
      <form ref={form} onSubmit={send} className="flex gap-4">
        <input
          name="text"
          aria-label="Message"
          placeholder="Write a message"
          required
          className="w-full rounded border p-2"
        />
        <button disabled={!canSend} className="disabled:opacity-40">
          Send
        </button>
        {stop && (
          <button type="button" onClick={stop}>
            Stop
          </button>
        )}
      </form>
    </main>
  );
}
