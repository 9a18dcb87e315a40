import { abortable, after, backgroundTimers } from '@aepkit/utils';

import { own, ownString, type PluginHost, type SessionCalls, STOP_REASON } from '../kit/index.js';
import { reportMessage, reportUsage } from './messages.js';

/**
 * pi doesn't tell extensions whether it will retry after an error. By default it does so within 8
 * seconds, so we fail the turn if there's been no retry for this long.
 *
 * A later retry appears as a new turn.
 */
const RETRY_WAIT_MS = 10_000;
/** 4xx responses aren't retried, except for timeouts and rate limits. */
const NON_RETRYABLE_ERROR = /^4(?!08|29)\d\d\b/;

/** What pi passes to each of an extension's handlers. */
export interface ExtensionContext {
  readonly cwd: string;
  readonly model?: { readonly id: string };
  readonly sessionManager: { getSessionId(): string; getEntries?(): readonly unknown[] };
  /** Aborts when the turn is interrupted. Older versions of pi lack it. */
  readonly signal?: AbortSignal | undefined;
  /** Ends the turn. */
  abort(): unknown;
}

/** What pi passes to an extension. */
export interface ExtensionApi {
  on(name: string, handler: (event: unknown, context: ExtensionContext) => Promise<unknown>): void;
  sendUserMessage(text: string, options: { readonly deliverAs: 'followUp' }): unknown;
}

export function createPlugin(host: PluginHost): (pi: ExtensionApi) => Promise<void> {
  return host.guard((pi: ExtensionApi) => {
    let session: { readonly id: string; readonly calls: SessionCalls } | undefined;
    /** Why pi opened the current session, such as `startup` or `fork`. */
    let trigger: string | undefined;
    /** The latest message's context, which we need in order to abort a turn. */
    let latestContext: ExtensionContext | undefined;
    /** Whether pi may retry after the latest message. */
    let mayRetry = false;
    let cancelFailure: (() => void) | undefined;
    const currentCalls = (): SessionCalls | undefined => session?.calls.at(host.now());
    let seenEntries = 0;
    // No event announces the usage of cache warming, so look for new entries.
    const reportEntries = ({ sessionManager }: ExtensionContext): void => {
      const entries = sessionManager.getEntries?.() ?? [];
      if (session?.id === sessionManager.getSessionId()) {
        for (const entry of entries.slice(seenEntries)) {
          reportUsage(session.calls.at(host.now()), entry);
        }
      }
      seenEntries = entries.length;
    };
    const on = (
      name: string,
      handler: (event: unknown, context: ExtensionContext) => unknown,
    ): void => pi.on(name, host.guard(handler));

    on('session_start', (event) => {
      trigger = ownString(event, 'reason');
    });

    on('message_end', (event, context) => {
      const { sessionManager, cwd, model } = context;
      latestContext = context;
      reportEntries(context);
      const id = sessionManager.getSessionId();
      // A session starts with its first message, as pi's transcript does. Older versions of pi
      // change sessions without `session_shutdown`.
      if (session?.id !== id) {
        currentCalls()?.endTurn();
        currentCalls()?.report('SessionEnd');
        session = { id, calls: host.session(id) };
        currentCalls()?.report('SessionStart', { cwd, model: model?.id, trigger });
      }
      const message = own(event, 'message');
      reportMessage(session.calls.at(host.now()), message);
      mayRetry =
        session.calls.hasFailed &&
        !NON_RETRYABLE_ERROR.test(ownString(message, 'errorMessage') ?? '');
    });

    const stopMessages = host.onMessage(({ type, session: id, text }) => {
      if (id !== session?.id) return undefined;
      if (type === 'stop') return latestContext?.abort();
      if (type !== 'prompt' || typeof text !== 'string') return undefined;
      // If a turn has just started, pi would otherwise reject the prompt.
      return pi.sendUserMessage(text, { deliverAs: 'followUp' });
    });

    // pi also blocks the call if this handler throws, so errors must not escape.
    pi.on('tool_call', async (_event, context) => {
      const reason = await waitBeforeCall(host, session?.id ?? '', context).catch(() => undefined);
      return reason === undefined ? undefined : { block: true, reason };
    });

    on('agent_start', () => cancelFailure?.());

    on('agent_end', () => {
      if (mayRetry) {
        const fail = host.guard(() => currentCalls()?.endTurn());
        cancelFailure = after(backgroundTimers, RETRY_WAIT_MS, () => void fail());
        return;
      }
      // If pi stops after a tool call with no final answer, the turn is still open. Otherwise these
      // are no-ops.
      if (session?.calls.hasFailed === false) currentCalls()?.answered();
      currentCalls()?.endTurn();
    });

    on('session_compact', (event) =>
      currentCalls()?.report('PostCompact', { trigger: ownString(event, 'reason') }),
    );

    on('session_shutdown', (event, context) => {
      stopMessages();
      reportEntries(context);
      cancelFailure?.();
      if (mayRetry) currentCalls()?.endTurn();
      // pi also sends this when it reloads its extensions. The session then continues.
      const reason = ownString(event, 'reason');
      if (reason !== 'reload') currentCalls()?.report('SessionEnd', { trigger: reason });
      return host.flush();
    });
  });
}

/** Waits while the session is paused. Returns a reason if the call must not run. */
async function waitBeforeCall(
  host: PluginHost,
  session: string,
  { signal }: ExtensionContext,
): Promise<string | undefined> {
  // pi waits for a handler even after Esc, so the wait has to end with the turn.
  const refusal = await abortable(host.passPausePoint(session), signal);
  return signal?.aborted === true ? STOP_REASON : refusal;
}
