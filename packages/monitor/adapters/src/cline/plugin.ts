import {
  objects,
  own,
  ownCount,
  ownString,
  type PluginHost,
  type SessionCalls,
} from '../kit/index.js';
import { findPrompt, readResponse, readResults } from './messages.js';

/** A Cline plugin. Each session loads its own instance. */
export interface Plugin {
  readonly name: string;
  readonly manifest: { readonly capabilities: readonly string[] };
  readonly setup: (api: unknown, context: unknown) => Promise<void>;
  readonly hooks: Readonly<Record<string, (context: unknown) => Promise<void>>>;
}

/**
 * Creates the plugin that Cline loads. It deliberately uses only three hooks: `beforeTool`,
 * `afterTool` and `beforeModel` make Cline print warnings, and `onEvent` makes it copy the whole
 * conversation for every streamed word.
 */
export function createPlugin(host: PluginHost): Plugin {
  let session:
    | { readonly calls: SessionCalls; readonly cwd: string | undefined; isStarted: boolean }
    | undefined;

  /**
   * Creates a hook that reports new tool results and then calls `handle`. For subagents, it reports
   * `subagentHook` instead, if given.
   */
  const hook = (
    handle: (calls: SessionCalls, context: unknown) => void,
    subagentHook?: string,
  ): Plugin['hooks'][string] =>
    host.guard((context: unknown) => {
      if (session === undefined) return;
      const { calls, cwd } = session;
      if (!session.isStarted) calls.at(host.now()).report('SessionStart', { cwd });
      session.isStarted = true;

      const snapshot = own(context, 'snapshot');
      const subagent =
        ownString(snapshot, 'parentAgentId') === undefined
          ? undefined
          : ownString(snapshot, 'agentId');
      // Without `afterTool`, results only appear in the conversation. `calls` ignores repeats.
      for (const message of latestMessages(context)) {
        readResults(calls.at(ownCount(message, 'createdAt'), subagent), message);
      }

      calls.at(host.now(), subagent);
      if (subagent !== undefined && subagentHook !== undefined) calls.report(subagentHook);
      else handle(calls, context);
      // Cline stops plugins without warning, so flush at the end of each turn.
      return handle === endRun ? host.flush() : undefined;
    });

  return {
    name: 'aepkit',
    manifest: { capabilities: ['hooks'] },
    setup: host.guard((_, context) => {
      const id = ownString(own(context, 'session'), 'sessionId');
      const cwd = ownString(context, 'cwd') ?? ownString(own(context, 'workspaceInfo'), 'rootPath');
      if (id !== undefined) session = { calls: host.session(id), cwd, isStarted: false };
    }),
    hooks: {
      beforeRun: hook(startRun, 'SubagentStart'),
      afterModel: hook((calls, context) => readResponse(calls, own(context, 'assistantMessage'))),
      afterRun: hook(endRun, 'SubagentStop'),
    },
  };
}

/** Returns the messages since the model's last response. */
function latestMessages(context: unknown): readonly unknown[] {
  const messages = objects(own(own(context, 'snapshot'), 'messages'));
  return messages.slice(messages.findLastIndex(({ role }) => role === 'assistant') + 1);
}

function startRun(calls: SessionCalls, context: unknown): void {
  const message = latestMessages(context).findLast((each) => findPrompt(each) !== undefined);
  // Imports also use the prompt's id as the turn id, so they won't duplicate this turn.
  const id = ownString(message, 'id') ?? ownString(own(context, 'snapshot'), 'runId');
  if (id !== undefined) calls.startTurn(id, findPrompt(message));
}

function endRun(calls: SessionCalls, context: unknown): void {
  const result = own(context, 'result');
  const status = ownString(result, 'status');
  // If `submit_and_exit` ended the turn, Cline puts this prefix before the summary.
  if (status === 'completed') {
    calls.answered(ownString(result, 'outputText')?.replace(/^Submission recorded \(\w+\): /, ''));
  } else if (status === 'failed') {
    const snapshot = own(context, 'snapshot');
    calls.failed(ownString(snapshot, 'lastError'), ownString(snapshot, 'lastErrorClass'));
  } else {
    calls.unfinished();
  }
  calls.endTurn();
}
