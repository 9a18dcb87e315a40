// The chat as a React hook. The example's own pages don't use it.
import { useEffect, useState } from 'react';

import { openChat } from './chat.js';

export function useSupportChat() {
  const [state, setState] = useState({ turns: [], pending: { requests: [], runs: [], gone: [] } });
  const [chat, setChat] = useState();
  const [error, setError] = useState();
  useEffect(() => {
    const opened = openChat(setState, setError);
    setChat(opened);
    return () => opened.close();
  }, []);
  return { ...state, ...chat, error };
}

export function Approvals() {
  const { pending, answer, stop } = useSupportChat();
  return (
    <>
      {pending.requests.map((request) => (
        <p key={request.id}>
          {request.data.prompt}
          <button onClick={() => answer(request, 'allow').catch(alert)}>Allow</button>
          <button onClick={() => answer(request, 'deny').catch(alert)}>Deny</button>
        </p>
      ))}
      {pending.runs.length > 0 && <button onClick={() => stop().catch(alert)}>Stop</button>}
    </>
  );
}
