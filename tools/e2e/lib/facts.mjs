// The state of a session in aepkit, in the form that scenarios compare.

/**
 * Returns the facts about the session with the id `id`, by default the one that started last.
 * `calls` are those of the latest turn. `answers` has the confirmed decision of each request, or
 * else its outcome.
 */
export async function readFacts(aep, id) {
  const sessions = await aep.sessions();
  const session = sessions.find((each) => id === undefined || each.session === id);
  if (session === undefined) return { state: 'no session' };

  const { sessionId } = session;
  const [{ rows: turns }, { rows: allCalls }, { requests }, { rows: asked }] = await Promise.all([
    aep.call('GET /api/sessions/{sessionId}/turns', { sessionId }),
    aep.call('GET /api/sessions/{sessionId}/calls', { sessionId }),
    aep.call('GET /api/requests'),
    aep.call('GET /api/sessions/{sessionId}/requests', { sessionId }),
  ]);
  turns.sort((a, b) => a.startedAt - b.startedAt);
  const latest = turns.at(-1);
  const calls = allCalls.filter(({ turn }) => turn === latest?.number);
  return {
    sessions: sessions.length,
    state: session.state,
    phase: session.phase?.name ?? null,
    name: session.name,
    folder: session.folder,
    branch: session.branch,
    model: session.model,
    toolMs: session.toolMs,
    waitedMs: session.waitedMs,
    title: session.turn?.prompt ?? null,
    doing: session.doing?.text ?? null,
    openRequests: requests.filter((each) => each.sessionId === sessionId).length,
    answers: asked.map(({ outcome, decision }) => (outcome === 'answered' ? decision : outcome)),
    turns: turns.map(({ outcome }) => outcome),
    prompts: turns.map(({ prompt }) => prompt),
    answer: latest?.answer,
    error: latest?.error,
    calls: calls.map(({ outcome }) => outcome),
    reasons: calls.filter(({ outcome }) => outcome === 'denied').map(({ error }) => error),
    running: calls.filter(({ outcome }) => outcome === 'running').length,
    inputTokens: session.inputTokens,
    outputTokens: session.outputTokens,
  };
}
