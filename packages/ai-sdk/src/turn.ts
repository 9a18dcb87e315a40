// One call of `generateText` or `streamText`, reported as a turn.
import type { Run, ToolCall, ToolQuestion } from '@aepkit/emitter';
import { MAX_TIMER_MS } from '@aepkit/utils';
import type { ContentPart, LanguageModelUsage, ToolApprovalStatus, ToolSet } from 'ai';

import type { RequestedCall } from './approval.js';

type Part = ContentPart<ToolSet>;
type ToolOutput = Extract<Part, { type: 'tool-result' | 'tool-error' }>;

export class Turn {
  readonly run: Run;
  readonly #openCalls = new Map<string, ToolCall>();
  /** Calls of the current step. Providers may use the same ids again in the next one. */
  readonly #reportedCallIds = new Set<string>();

  constructor(run: Run) {
    this.run = run;
  }

  /** Waits during a pause, and rejects after a stop. */
  checkpoint(): Promise<void> {
    return keepAlive(this.run.checkpoint());
  }

  addUsage(model: string, usage: LanguageModelUsage): void {
    const { inputTokens, outputTokens } = usage;
    const { cacheReadTokens, cacheWriteTokens } = usage.inputTokenDetails;
    this.run.usage({ model, inputTokens, outputTokens, cacheReadTokens, cacheWriteTokens });
  }

  /** Starts a call, unless it was already started for approval. */
  startCall({ toolCallId, toolName, input }: RequestedCall): ToolCall {
    const call = this.#openCalls.get(toolCallId) ?? this.run.startTool(toolName, input, toolCallId);
    this.#openCalls.set(toolCallId, call);
    this.#reportedCallIds.add(toolCallId);
    return call;
  }

  async approve(
    toolCall: RequestedCall,
    question: true | string | ToolQuestion,
  ): Promise<ToolApprovalStatus> {
    try {
      await keepAlive(this.startCall(toolCall).ask(question === true ? undefined : question));
      return 'approved';
    } catch (error) {
      this.#removeOpenCall(toolCall);
      return error instanceof Error ? { type: 'denied', reason: error.message } : 'denied';
    }
  }

  endCall(output: ToolOutput, durationMs?: number): void {
    const call = this.#removeOpenCall(output);
    if (output.type === 'tool-error') call?.fail(output.error, durationMs);
    else call?.complete(output.output, durationMs);
  }

  /**
   * Reports the calls that the SDK didn't execute: invalid ones, those that its own rules denied,
   * and those that the provider or the client runs.
   */
  endStep(content: readonly Part[]): void {
    for (const part of content) {
      if (part.type === 'tool-call' && !this.#reportedCallIds.has(part.toolCallId)) {
        this.startCall(part);
      }
    }
    for (const part of content) {
      if (part.type === 'tool-result' || part.type === 'tool-error') this.endCall(part);
      if (part.type === 'tool-approval-response' && !part.approved) {
        this.#removeOpenCall(part.toolCall)?.deny();
      }
    }
    this.#reportedCallIds.clear();
  }

  #removeOpenCall({ toolCallId }: { readonly toolCallId: string }): ToolCall | undefined {
    const call = this.#openCalls.get(toolCallId);
    this.#openCalls.delete(toolCallId);
    return call;
  }
}

/** The connection to the collector doesn't keep the process alive, so waiting for a person must. */
async function keepAlive(promise: Promise<void>): Promise<void> {
  const timer = setInterval(() => undefined, MAX_TIMER_MS);
  try {
    await promise;
  } finally {
    clearInterval(timer);
  }
}
