// The rules that a turn's calls are held to: its own, and those of the turns whose tools started
// it. Otherwise, a model could get around `ask` by handing the call to a subagent.
import { AsyncLocalStorage } from 'node:async_hooks';

import { own } from '@aepkit/utils';
import type { Tool, ToolSet } from 'ai';

import {
  type ApprovalOptions,
  type ApprovalRequest,
  judge,
  mayHoldBack,
  type RequestedCall,
  type Verdict,
} from './approval.js';
import type { Turn } from './turn.js';

export interface Rules {
  readonly options: ApprovalOptions;
  /** All of the turn's tools. A step's own lack any that are hidden from the model. */
  readonly tools: ToolSet | undefined;
  /** What the app's rules get to see, as of the latest step. */
  context: Omit<ApprovalRequest, 'toolCall' | 'tools'>;
}

/** A call that the model of some turn has made, or one of its tools. */
export interface NestedCall extends Omit<RequestedCall, 'toolName'> {
  /** Unknown if the tool was simply called. */
  readonly toolName?: string | undefined;
  readonly execute: unknown;
}

const running = new AsyncLocalStorage<Guard>();

/** The app's own function behind each of our wrappers. */
export const unwrapped: WeakMap<object, unknown> = new WeakMap();

const unwrap = (execute: unknown): unknown => unwrapped.get(execute as object) ?? execute;

/** Returns the guard of the turn whose tool has started the running code. */
export function findRunningGuard(): Guard | undefined {
  return running.getStore();
}

export class Guard {
  readonly turn: Turn;
  readonly own: Rules | undefined;
  /** Its own first. */
  readonly rules: readonly Rules[];

  constructor(turn: Turn, rules: Rules | undefined, parent: Guard | undefined) {
    this.turn = turn;
    this.own = rules;
    this.rules = [...(rules === undefined ? [] : [rules]), ...(parent?.rules ?? [])];
  }

  enter<Result>(execute: () => Result): Result {
    return running.run(this, execute);
  }

  /** Judges a call that no setting of the SDK sees. */
  judge(call: NestedCall): Promise<Judgment> {
    return judgeByAll(this.rules, call);
  }

  /**
   * Holds one of the turn's own calls to the inherited rules, just before it runs.
   *
   * @param isAllowed whether a person has already allowed it
   * @throws if it may not run
   */
  async obeyParents(toolCall: RequestedCall | undefined, isAllowed: boolean): Promise<void> {
    const inherited = this.rules.filter((rules) => rules !== this.own);
    const tool = own(this.turn.tools, toolCall?.toolName ?? '');
    if (toolCall === undefined || tool === undefined) {
      if (!inherited.some(({ options, tools }) => mayHoldBack(options, toolCall, tools))) return;
      throw new Error(
        "this call may need approval, but with recordInputs: false it can't be shown",
      );
    }
    const { verdict } = await judgeByAll(inherited, { ...toolCall, execute: own(tool, 'execute') });
    if (verdict.type === 'denied') throw toDenialError(verdict);
    if (verdict.type !== 'ask' || isAllowed) return;
    await this.turn.askRunning(toolCall, verdict.question);
  }
}

interface Judgment {
  readonly verdict: Verdict;
  /** The call, under the name that its verdict is about. */
  readonly toolCall: RequestedCall;
}

async function judgeByAll(all: readonly Rules[], call: NestedCall): Promise<Judgment> {
  const { toolCallId, input } = call;
  let strictest: Judgment | undefined;
  for (const rules of all) {
    const tools = findTools(rules, call);
    for (const toolName of Object.keys(tools)) {
      const toolCall = { toolCallId, toolName, input };
      const request = { ...rules.context, tools: { ...rules.tools, ...tools }, toolCall };
      const verdict = await judge(rules.options, request);
      if (verdict.type === 'denied') return { verdict, toolCall };
      const isStricter = verdict.type === 'ask' && strictest?.verdict.type !== 'ask';
      if (strictest === undefined || isStricter) strictest = { verdict, toolCall };
    }
  }
  const toolCall = { toolCallId, toolName: '', input };
  return strictest ?? { verdict: { type: 'not-applicable' }, toolCall };
}

/**
 * Returns the tools to judge a call as: those with its name or its function. If a turn has none
 * with its name, `ask: true` and a function apply all the same.
 */
function findTools({ tools = {} }: Rules, { toolName, execute }: NestedCall): ToolSet {
  const same = Object.entries(tools)
    .filter(([name, tool]) => name === toolName || unwrap(tool.execute) === unwrap(execute))
    // A tool without `execute` is never asked about, but this call is going to run.
    .map(([name, tool]) => [name, { ...tool, execute: tool.execute ?? execute } as Tool] as const);
  return {
    ...(toolName !== undefined && { [toolName]: { execute } as Tool }),
    ...Object.fromEntries(same),
  };
}

export function toDenialError({ reason }: { readonly reason?: string | undefined }): Error {
  return new Error(reason ?? 'this call was denied');
}
