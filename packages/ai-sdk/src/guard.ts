// The rules that a turn's calls are held to: its own, and those of the turns whose tools started
// it. Otherwise, a model could get around `ask` by handing the call to a subagent.
import { AsyncLocalStorage } from 'node:async_hooks';

import { own } from '@aepkit/utils';
import type { ToolSet } from 'ai';

import {
  type ApprovalOptions,
  type ApprovalRequest,
  judge,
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
  async obeyParents(toolCall: RequestedCall, isAllowed: boolean): Promise<void> {
    const tool = own(this.turn.tools, toolCall.toolName);
    // With `recordInputs: false`, we couldn't show the call. Its tool's wrapper can.
    if (tool === undefined) return;
    const inherited = this.rules.filter((rules) => rules !== this.own);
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

/** A tool counts as the same if it has the same name, or the same function under any name. */
async function judgeByAll(all: readonly Rules[], call: NestedCall): Promise<Judgment> {
  const { toolCallId, input, execute } = call;
  let strictest: Judgment | undefined;
  for (const { options, tools, context } of all) {
    for (const [toolName, tool] of Object.entries(tools ?? {})) {
      if (toolName !== call.toolName && tool.execute !== execute) continue;
      const toolCall = { toolCallId, toolName, input };
      const verdict = await judge(options, { ...context, tools, toolCall });
      if (verdict.type === 'denied') return { verdict, toolCall };
      const isStricter = verdict.type === 'ask' && strictest?.verdict.type !== 'ask';
      if (strictest === undefined || isStricter) strictest = { verdict, toolCall };
    }
  }
  const toolCall = { toolCallId, toolName: call.toolName ?? '', input };
  return strictest ?? { verdict: { type: 'not-applicable' }, toolCall };
}

export function toDenialError({ reason }: { readonly reason?: string | undefined }): Error {
  return new Error(reason ?? 'this call was denied');
}
