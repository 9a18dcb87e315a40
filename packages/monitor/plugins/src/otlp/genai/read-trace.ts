import {
  branchEvent,
  type CommonHook,
  type HookEvent,
  permissionRequest,
  projectEvent,
  type TranscriptStep,
  transcriptStep,
  withExit,
} from '@aepkit/adapters/kit';

import { hasSucceeded } from './find-failure.js';
import { findTurns, type Part, type TurnSpans, type Usage } from './find-turns.js';
import type { AgentSpan } from './read-span.js';
import { parseEmbedded } from './read-texts.js';
import { toArguments } from './tool-values.js';

/** A turn, as the hook calls that would have reported it. */
export interface TraceTurn {
  readonly agent: string;
  /** The session id from the spans, falling back to the trace id. */
  readonly session: string;
  /**
   * Unredacted calls for `commonSpec` in `@aepkit/adapters/kit`, in order. Step ids are
   * deterministic, so each span is only stored once.
   */
  readonly steps: readonly TranscriptStep[];
  /** The ids of the steps from tool and model spans. Only set if the turn has no agent span. */
  readonly looseSteps?: readonly string[];
  /**
   * Maps each usage step to other steps that would already have counted its tokens. Skip it if any
   * of those is stored.
   */
  readonly countedBy: ReadonlyMap<string, readonly string[]>;
}

/** A step that hasn't been assigned to a turn yet. */
interface Call {
  readonly hook: CommonHook | 'Git' | 'PermissionRequest' | 'PermissionDenied';
  readonly time: number;
  readonly members?: object;
  readonly event?: HookEvent;
}

/**
 * Converts one agent's spans from one trace to turns, earliest first. The spans can be in any
 * order, but must be unique.
 *
 * Each outermost agent span is a turn, and an agent span under a tool span is a subagent. Tool and
 * model spans with no agent span are grouped into one turn.
 *
 * @param options.isComplete pass false to hold back spans whose parent may still arrive
 */
export function readTrace(
  spans: readonly AgentSpan[],
  { isComplete = true }: { readonly isComplete?: boolean } = {},
): TraceTurn[] {
  const [first] = spans;
  if (first === undefined) return [];
  const turns = findTurns(spans, { isComplete }).map((turn) => readTurn(turn, first));
  turns.sort((a, b) => (a.steps[0]?.time ?? 0) - (b.steps[0]?.time ?? 0));

  // A session identified only by its trace id can't continue, so end it.
  const last = turns.findLast(({ session }) => session === first.traceId);
  return turns.map((turn) => (turn === last ? { ...turn, steps: withExit(turn.steps) } : turn));
}

function readTurn(turn: TurnSpans, { agent, traceId }: AgentSpan): TraceTurn {
  const { span, parts, usages } = turn;
  const sortedParts = parts.toSorted((a, b) => a.span.startMs - b.span.startMs);
  const turnSpans = [
    ...(span === undefined ? [] : [span]),
    ...sortedParts.map((part) => part.span),
  ];
  const session = turnSpans.find((each) => each.session !== undefined)?.session ?? traceId;
  const run = span?.spanId ?? traceId;

  const toStep = (name: string, { hook, ...rest }: Call, subagent?: string): TranscriptStep => {
    const common = { hook_event_name: hook, session_id: session, turn_id: run, agent_id: subagent };
    return transcriptStep(common, { id: `${hook} ${name}`, ...rest });
  };
  const { model, prompt, startMs, end } = summarize(turn, sortedParts);
  const argumentNames = new Map(parts.flatMap((part) => part.span.argumentNames ?? []));
  const partSteps = sortedParts.flatMap((part) =>
    readPart(part, argumentNames).map((call) =>
      toStep(`${traceId} ${part.span.spanId}`, call, part.subagent),
    ),
  );
  const countedBy = new Map<string, string[]>();
  const usageSteps = usages.map((usage) => {
    const step = toStep(`${traceId} ${usage.span.spanId}`, readUsage(usage, model), usage.subagent);
    countedBy.set(step.id, listCoveringSteps(usage));
    return step;
  });
  const innerSteps = [...usageSteps, ...partSteps].sort((a, b) => a.time - b.time);

  const { folder: cwd, branch, remote } = turnSpans[0] ?? {};
  const gitStep = (name: string, event: HookEvent) =>
    toStep(name, { hook: 'Git', time: startMs, event });
  // Without a folder, the remote is the only name that the project has.
  const hint = cwd === undefined ? { project: remote, worktree: remote } : { remote };
  const steps = [
    toStep(session, { hook: 'SessionStart', time: startMs, members: { model, cwd } }),
    ...(remote === undefined ? [] : [gitStep(session, projectEvent(agent, hint))]),
    ...(branch === undefined ? [] : [gitStep(`${traceId} ${run}`, branchEvent(agent, branch))]),
    toStep(`${traceId} ${run}`, { hook: 'UserPromptSubmit', time: startMs, members: { prompt } }),
    ...innerSteps,
    toStep(`${traceId} ${run}`, end),
  ];
  if (span !== undefined) return { agent, session, steps, countedBy };
  return { agent, session, steps, countedBy, looseSteps: innerSteps.map(({ id }) => id) };
}

function readUsage({ span, model }: Usage, turnModel: string | undefined): Call {
  // An aggregate doesn't say how many requests it covers.
  const requests = span.role === 'model' ? 1 : null;
  const members = { ...span.tokens, model: model ?? turnModel, requests };
  return { hook: 'Usage', time: span.endMs, members };
}

/**
 * A trace can be read in pieces if a span is late, a turn idles or the monitor restarts. An
 * ancestor may then have counted these tokens already. An agent span's total may also have been
 * counted by its descendants, either on an earlier read or in a turn without an agent span.
 */
function listCoveringSteps({ span: { role, traceId, spanId }, totals }: Usage): string[] {
  const ancestorSteps = totals.map((id) => `Usage ${traceId} ${id}`);
  if (role !== 'agent' && role !== 'chain') return ancestorSteps;
  const starts = ['UserPromptSubmit', 'SubagentStart'].map(
    (hook) => `${hook} ${traceId} ${spanId}`,
  );
  return [...ancestorSteps, ...starts, `UserPromptSubmit ${traceId} ${traceId}`];
}

/** Fills in whatever the agent span lacks from the first or last model span. */
function summarize({ span, prompt, failure }: TurnSpans, parts: readonly Part[]) {
  const mainSpans = parts.filter(({ subagent }) => subagent === undefined).map((part) => part.span);
  const models = mainSpans.filter(({ role }) => role === 'model');
  const extent = span ?? timeRange(mainSpans);
  const answer = span?.output ?? findFinalText(findLast(models.filter(hasSucceeded)), mainSpans);
  return {
    model: models.find(({ model }) => model !== undefined)?.model ?? span?.model,
    prompt: prompt ?? models.find(({ input }) => input !== undefined)?.input,
    startMs: extent.startMs,
    end: {
      ...readEnd(span === undefined ? findLast(models)[0] : failure, answer),
      time: extent.endMs,
    },
  };
}

/** If two libraries report the last request, either can have its text. */
function findLast(requests: readonly AgentSpan[]): AgentSpan[] {
  const lastEndMs = requests.at(-1)?.endMs ?? 0;
  return requests.filter(({ endMs }) => endMs >= lastEndMs);
}

function readEnd(cause: AgentSpan | undefined, answer: AgentSpan['output']): Omit<Call, 'time'> {
  if (cause?.ending === 'cancelled') return { hook: 'Interrupt' };
  if (cause?.ending === 'failed') {
    return { hook: 'StopFailure', members: { error_details: cause.error } };
  }
  return { hook: 'Stop', members: { last_assistant_message: answer } };
}

/** Text that's followed by a call is the model's reasoning or code, not the turn's answer. */
function findFinalText(requests: readonly AgentSpan[], spans: readonly AgentSpan[]) {
  const request = requests.findLast(({ output }) => output !== undefined);
  if (request === undefined) return undefined;
  const callMs = spans.findLast(({ role }) => role === 'tool')?.startMs ?? 0;
  return callMs > request.startMs && callMs >= request.endMs ? undefined : request.output;
}

function timeRange(spans: readonly AgentSpan[]): { startMs: number; endMs: number } {
  return {
    startMs: spans[0]?.startMs ?? 0,
    endMs: spans.reduce((latest, { endMs }) => Math.max(latest, endMs), 0),
  };
}

function readPart(part: Part, argumentNames: ReadonlyMap<string, string>): Call[] {
  const { role, name, startMs, endMs } = part.span;
  if (role === 'tool') return readToolCall(part, argumentNames);
  if (role === 'model') return [];
  const members = { agent_type: name };
  return [
    { hook: 'SubagentStart', time: startMs, members },
    { hook: 'SubagentStop', time: endMs, members },
  ];
}

function readToolCall(
  { span, children }: Part,
  argumentNames: ReadonlyMap<string, string>,
): Call[] {
  const { name = '', spanId, startMs, endMs } = span;
  // Use the span id, because some models reuse call ids in every turn.
  const tool = { name, call: spanId, input: toArguments(name, span.input, argumentNames) };
  const members = { tool_name: name, tool_call_id: spanId, tool_input: tool.input };
  const start: Call = { hook: 'PreToolUse', time: startMs, members };

  const deniedBy = children.find((child) => child.deniedBy !== undefined)?.deniedBy;
  if (deniedBy === 'rule') {
    const event: HookEvent = { type: 'tool.denied', tool, data: { by: 'policy' } };
    return [start, { hook: 'PermissionDenied', time: endMs, event }];
  }
  // `tool.denied` is only for rules (AEP-0002 §4.1).
  if (deniedBy === 'person') {
    // It's too late to answer, so skip the preview, which for deeply nested input could be a
    // hundred times the size of the span.
    const event = permissionRequest(tool, { input: null });
    return [
      start,
      { hook: 'PermissionRequest', time: startMs, event },
      { hook: 'PermissionReply', time: endMs, members: { ...members, allowed: false } },
    ];
  }

  const error = span.error ?? children.find(({ role }) => role === 'execution')?.error;
  if (error !== undefined) {
    return [start, { hook: 'PostToolUseFailure', time: endMs, members: { ...members, error } }];
  }
  const withResult = { ...members, tool_response: parseEmbedded(span.output) };
  return [start, { hook: 'PostToolUse', time: endMs, members: withResult }];
}
