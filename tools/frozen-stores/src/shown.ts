import { findSession, type Monitor } from './home.ts';

export type Shown = Awaited<ReturnType<typeof readShown>>;

/**
 * Returns the stored facts that a monitor shows. It leaves out whatever depends on the clock,
 * such as usage limits, and what a later version may rightly compute in another way, such as costs.
 */
export async function readShown({ api, url }: Monitor) {
  const { sessions } = await api.call('GET /api/sessions', { withEmpty: true });
  const { sessionId } = await findSession(api, 'opencode');
  const { projects } = await api.call('GET /api/projects');
  const { latest } = await api.call('GET /api/sessions/{sessionId}/replies', { sessionId });
  const discovery = await (await fetch(`${url}/.well-known/aep`)).text();
  return {
    endpointId: /"aepkit\.chain":\{"id":"(\w+)"/.exec(discovery)?.[1],
    sessions: sessions
      .map(({ sessionId: id, session, agent, sender, pinned, turns, calls, turn }) => {
        const { prompt, answer, outputTokens } = turn ?? {};
        const work = { turns, calls, prompt, answer, outputTokens };
        return { id, session, agent, sender, pinned, ...work };
      })
      .toSorted((a, b) => a.id - b.id),
    names: sessions.filter(({ pinned }) => pinned).map(({ name }) => name),
    colors: Object.fromEntries(projects.map(({ path, color }) => [path, color])),
    reply: { id: latest?.id, state: latest?.state },
    tunnel: (await api.call('GET /api/tailscale')).url,
    pushBrowsers: (await api.call('GET /api/push/browsers')).ids,
  };
}
