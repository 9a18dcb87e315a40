// Made by scripts/generate.mjs from the payload table. Do not edit.
import type { JsonObject } from '@aepkit/envelope';

/** A common payload object (AEP-0002 §5.2). */
export type Cost = {
  /** ISO 4217 alpha-3 code of every amount. */
  readonly currency: string;
  /** The total. The parts need not add up to it. Non-negative. */
  readonly total?: number;
  /** Non-negative. */
  readonly prompt?: number;
  /** Non-negative. */
  readonly completion?: number;
  /** Non-negative. */
  readonly cache?: number;
  /** Non-negative. */
  readonly reasoning?: number;
};

/** A common payload object (AEP-0002 §5.2). */
export type ErrorInfo = {
  /** The error class. */
  readonly type?: string;
  /** Needs capture level `redacted`. */
  readonly message?: string;
};

/** A common payload object (AEP-0002 §5.2). */
export type ToolRef = {
  /** Name of the tool. */
  readonly name: string;
  /** Correlates the Events for one call. */
  readonly call_id?: string;
};

/** A common payload object (AEP-0002 §5.2). */
export type Choice = {
  readonly id: string;
  /** Replaced by the `id` below `redacted`. */
  readonly label: string;
};

/** A common payload object (AEP-0002 §5.2). */
export type FieldSpec = {
  /** Key of the answer in `answer.values`. */
  readonly id: string;
  readonly type: 'string' | 'number' | 'boolean' | 'select';
  /** Replaced by the `id` below `redacted`. */
  readonly label: string;
  /** Defaults to false. */
  readonly required?: boolean;
  /** `select` only: allows several choices. Defaults to false. */
  readonly multi?: boolean;
  /** `select` only: free text may replace a choice. Defaults to false. */
  readonly other?: boolean;
  /** Required for a `select`. */
  readonly choices?: readonly Choice[];
  /** `number` only. */
  readonly min?: number;
  /** `number` only. */
  readonly max?: number;
};

/** A common payload object (AEP-0002 §5.2). */
export type Answer = {
  /** The id of the chosen option. */
  readonly option?: string;
  /** Needs capture level `redacted`. */
  readonly text?: string;
  /** Form answers by field id. Below `redacted`, only numbers, booleans and choices. */
  readonly values?: JsonObject;
};

/** A common payload object (AEP-0002 §5.2). */
export type SourceDocument = {
  readonly id?: string;
  /** As reported by the emitter; unbounded, may be negative. */
  readonly score?: number;
  /** Needs capture level `redacted`. The text after the redaction pipeline. */
  readonly content_redacted?: string;
  /** Needs capture level `full`. The original text. */
  readonly content?: string;
  /** Structure such as a source token or a rank; never content. */
  readonly metadata?: JsonObject;
};

/** A common payload object (AEP-0002 §5.2). */
export type Citation = {
  /** The cited source. Recommended. */
  readonly source?: {
    readonly id?: string;
    /** Needs capture level `redacted`. */
    readonly uri?: string;
    /** Needs capture level `redacted`. */
    readonly title?: string;
  };
  /** Needs capture level `redacted`. */
  readonly cited_text_redacted?: string;
  /** Needs capture level `full`. */
  readonly cited_text?: string;
  /** At most one of the three. */
  readonly offset?: {
    readonly char?: {
      /** Integer. */
      readonly start?: number;
      /** Integer. */
      readonly end?: number;
    };
    readonly page?: {
      /** Integer. */
      readonly page?: number;
      /** Integer. */
      readonly start?: number;
      /** Integer. */
      readonly end?: number;
    };
    readonly block?: {
      /** Integer. */
      readonly block?: number;
      /** Integer. */
      readonly start?: number;
      /** Integer. */
      readonly end?: number;
    };
  };
  /** Index into an ordered set of sources. A non-negative integer. */
  readonly document_index?: number;
};

/** A common payload object (AEP-0002 §5.2). */
export type Guardrail = {
  readonly stage?: 'input' | 'output';
  readonly verdict?: 'allowed' | 'flagged' | 'blocked' | 'modified';
  readonly categories?: readonly {
    /** A name from the vendor’s own taxonomy. */
    readonly name?: string;
    /** Unbounded. */
    readonly score?: number;
  }[];
  readonly detector?: {
    readonly name?: string;
    readonly version?: string;
  };
  /** Needs capture level `redacted`. May quote the offending content. */
  readonly explanation?: string;
};

/** `data` by type (AEP-0002 §5). Payloads may have further members, which are not typed. */
export interface Payloads {
  /** session began */
  readonly 'session.started': {
    /** Needs capture level `redacted`. A human-readable title, which may quote the task. */
    readonly label?: string;
    /** Where a subagent session comes from. */
    readonly parent?: {
      readonly session: string;
      readonly run?: string;
      readonly agent?: string;
    };
    readonly client?: {
      readonly name: string;
      readonly version?: string;
    };
    readonly 'gen_ai.request.model'?: string;
    /** Needs capture level `redacted`. Working directory. */
    readonly cwd?: string;
  };
  /** the session has ended; terminal */
  readonly 'session.ended': {
    readonly reason?: 'normal' | 'error' | 'timeout' | 'killed' | 'compaction';
    /** A non-negative integer. */
    readonly duration_ms?: number;
    /** Number of runs. A non-negative integer. */
    readonly runs?: number;
  };
  /** a run began */
  readonly 'run.started': {
    readonly trigger?: 'user' | 'schedule' | 'agent' | 'control' | 'resume';
    /** Needs capture level `redacted`. What the agent was asked to do. */
    readonly prompt?: string;
    /** A non-negative integer. */
    readonly 'gen_ai.usage.input_tokens'?: number;
    /** A non-negative integer. */
    readonly 'gen_ai.usage.output_tokens'?: number;
    /** As reported by the emitter. Endpoints never compute or add it. */
    readonly cost?: Cost;
  };
  /** run succeeded; terminal */
  readonly 'run.finished': {
    /** A non-negative integer. */
    readonly duration_ms?: number;
    /** Needs capture level `redacted`. */
    readonly summary?: string;
    /** A non-negative integer. */
    readonly 'gen_ai.usage.input_tokens'?: number;
    /** A non-negative integer. */
    readonly 'gen_ai.usage.output_tokens'?: number;
    /** As reported by the emitter. Endpoints never compute or add it. */
    readonly cost?: Cost;
  };
  /** run failed or was rejected; terminal */
  readonly 'run.failed': {
    /** A machine-readable code, such as `error`, `rejected`, `budget_exceeded`. */
    readonly reason: string;
    readonly error?: ErrorInfo;
    /** A non-negative integer. */
    readonly duration_ms?: number;
  };
  /** run was stopped by user, control, policy or shutdown; terminal */
  readonly 'run.cancelled': {
    readonly by?: 'user' | 'control' | 'policy' | 'shutdown';
    /** Needs capture level `redacted`. Free text, unlike the reason of `run.failed`. */
    readonly reason?: string;
    /** A non-negative integer. */
    readonly duration_ms?: number;
  };
  /** a tool is about to run */
  readonly 'tool.requested': {
    readonly tool: ToolRef;
    /** Digest of the original arguments. */
    readonly args_digest?: string;
    /** Needs capture level `redacted`. The arguments after the redaction pipeline. */
    readonly args_redacted?: JsonObject;
    /** Needs capture level `full`. The original arguments. */
    readonly args?: JsonObject;
  };
  /** tool succeeded */
  readonly 'tool.completed': {
    readonly tool: ToolRef;
    /** A non-negative integer. */
    readonly duration_ms?: number;
    /** Defaults to `success`. */
    readonly status?: string;
    /** Digest of the original result. */
    readonly result_digest?: string;
    /** Needs capture level `redacted`. The result after the redaction pipeline. */
    readonly result_redacted?: JsonObject | string;
    /** Needs capture level `full`. The original result. */
    readonly result?: JsonObject | string;
    /** A non-negative integer. */
    readonly 'gen_ai.usage.input_tokens'?: number;
    /** A non-negative integer. */
    readonly 'gen_ai.usage.output_tokens'?: number;
    /** As reported by the emitter. Endpoints never compute or add it. */
    readonly cost?: Cost;
  };
  /** tool ended with an error */
  readonly 'tool.failed': {
    readonly tool: ToolRef;
    /** May be empty. */
    readonly error: ErrorInfo;
    /** A non-negative integer. */
    readonly duration_ms?: number;
  };
  /** a policy or the runtime blocked a tool before it ran */
  readonly 'tool.denied': {
    readonly tool: ToolRef;
    readonly by: 'policy' | 'user_setting' | 'runtime';
    /** The policy that matched. */
    readonly rule?: string;
  };
  /** a person or a policy has to decide */
  readonly 'attention.requested': {
    readonly kind: 'permission' | 'input' | 'auth' | 'review' | 'form' | 'other';
    /** The question or form title. Below `redacted`, it is generated from metadata. */
    readonly prompt: string;
    /** The answers on offer. */
    readonly options?: readonly Choice[];
    /** The fields to fill in, if `kind` is `form`. */
    readonly fields?: readonly FieldSpec[];
    /** RFC 3339. */
    readonly expires_at?: string;
    /** How to answer: with a command, or outside of AEP (`oob`). */
    readonly respond_via?: readonly ('control' | 'oob')[];
    /** Needs capture level `full`. */
    readonly context?: JsonObject;
  };
  /** an answer was given and applied */
  readonly 'attention.answered': {
    /** The answer that was applied. */
    readonly answer: Answer;
    /** Who answered. Any string is allowed. */
    readonly by?: string;
    readonly via?: 'control' | 'oob';
  };
  /** request is closed; terminal */
  readonly 'attention.resolved': {
    readonly resolution: 'answered' | 'auto' | 'dismissed';
    /** A non-negative integer. */
    readonly latency_ms?: number;
  };
  /** request expired without an answer; terminal */
  readonly 'attention.timeout': {
    /** A non-negative integer. */
    readonly after_ms?: number;
  };
  /** context was compacted */
  readonly 'session.compacted': {
    /** Why, such as `auto`, `manual`, `threshold`. Any string is allowed. */
    readonly trigger?: string;
    /** How, such as `truncate-middle`. Any string is allowed. */
    readonly strategy?: string;
    /** A non-negative integer. */
    readonly estimated_token_count?: number;
    /** Number of items dropped. A non-negative integer. */
    readonly forgotten?: number;
    /** A non-negative integer. */
    readonly 'gen_ai.usage.input_tokens'?: number;
    /** A non-negative integer. */
    readonly 'gen_ai.usage.output_tokens'?: number;
  };
  /** a phase of a run began */
  readonly 'run.step.started': {
    /** Needs capture level `redacted`. Label of the phase. */
    readonly name?: string;
    /** Planned number of steps. A non-negative integer. */
    readonly initial_num_steps?: number;
  };
  /** a phase of a run ended */
  readonly 'run.step.finished': {
    /** Outcome, usually `success`. */
    readonly status?: string;
  };
  /** progress report */
  readonly 'progress.status': {
    /** Needs capture level `redacted`. */
    readonly message?: string;
    readonly phase?: string;
    /** 0 to 100. */
    readonly percent?: number;
  };
  /** an item was added to the plan */
  readonly 'progress.task.planned': {
    readonly task?: {
      readonly id?: string;
      /** Needs capture level `redacted`. */
      readonly title?: string;
    };
    /** The id of the parent task. */
    readonly parent?: string;
  };
  /** a plan item is done */
  readonly 'progress.task.completed': {
    readonly task?: {
      readonly id?: string;
      /** Needs capture level `redacted`. */
      readonly title?: string;
    };
    /** `completed` by convention. */
    readonly status?: string;
  };
  /** an output was produced */
  readonly 'progress.artifact.produced': {
    readonly artifact?: {
      readonly id?: string;
      /** Needs capture level `redacted`. */
      readonly name?: string;
      readonly mime?: string;
      /** A non-negative integer. */
      readonly bytes?: number;
      /** Needs capture level `redacted`. */
      readonly uri?: string;
    };
  };
  /** subagent started */
  readonly 'delegation.subagent.started': {
    /** Identifies the subagent. */
    readonly child?: {
      readonly session?: string;
      readonly run?: string;
      readonly agent?: string;
    };
    readonly agent_type?: string;
    readonly role?: string;
  };
  /** subagent stopped */
  readonly 'delegation.subagent.stopped': {
    /** Identifies the subagent. */
    readonly child?: {
      readonly session?: string;
      readonly run?: string;
      readonly agent?: string;
    };
    readonly agent_type?: string;
    /** Outcome. */
    readonly status?: string;
    /** A non-negative integer. */
    readonly duration_ms?: number;
  };
  /** a consumer showed the request to a person */
  readonly 'attention.routed': {
    /** Surface, such as `slack`. Any string is allowed. */
    readonly to?: string;
    /** The routing mechanism. Any string is allowed. */
    readonly via?: string;
  };
  /** emitter presence changed */
  readonly 'agent.presence': {
    readonly state: 'online' | 'offline' | 'busy';
  };
  /** agent is waiting for work */
  readonly 'agent.idle': {
    /** How long the agent has been idle. A non-negative integer. */
    readonly since_ms?: number;
    /** Such as `awaiting_input`. */
    readonly reason?: string;
  };
  /** health report */
  readonly 'agent.health': {
    readonly status: 'ok' | 'degraded' | 'failing';
    /** Needs capture level `redacted`. */
    readonly detail?: string;
  };
  /** liveness signal */
  readonly 'agent.heartbeat': {
    /** Unrelated to `seq`. A non-negative integer. */
    readonly tick?: number;
    /** Expected time between heartbeats. A non-negative integer. */
    readonly interval_ms?: number;
  };
  /** an error outside of tools and runs */
  readonly 'error.raised': {
    readonly error?: ErrorInfo;
    readonly code?: string;
    /** Whether it ended the run or session. */
    readonly fatal?: boolean;
  };
  /** complete state of the agent */
  readonly 'state.snapshot': {
    /** Needs capture level `redacted`. */
    readonly state?: JsonObject;
    /** State channel. */
    readonly key?: string;
    /** Revision of this snapshot. A non-negative integer. */
    readonly rev?: number;
  };
  /** change to the agent state */
  readonly 'state.delta': {
    /** Needs capture level `redacted`. RFC 6902 operations on the last snapshot of `key`. */
    readonly delta?: readonly JsonObject[];
    /** State channel. */
    readonly key?: string;
    /** The resulting revision. A non-negative integer. */
    readonly rev?: number;
  };
  /** a retrieval is about to run */
  readonly 'resource.retrieval.requested': {
    /** Needs capture level `redacted`. */
    readonly query?: string;
    readonly query_digest?: string;
    /** The index that was searched. */
    readonly corpus?: string;
    /** Number of documents requested. A non-negative integer. */
    readonly top_k?: number;
  };
  /** a retrieval delivered documents */
  readonly 'resource.retrieval.returned': {
    readonly documents?: readonly SourceDocument[];
    /** Documents returned. A non-negative integer. */
    readonly count?: number;
    /** The index that was searched. */
    readonly corpus?: string;
    /** A non-negative integer. */
    readonly duration_ms?: number;
  };
  /** documents were reranked */
  readonly 'resource.retrieval.reranked': {
    /** Needs capture level `redacted`. */
    readonly query?: string;
    readonly query_digest?: string;
    /** Name of the reranker. */
    readonly model?: string;
    /** Documents kept. A non-negative integer. */
    readonly top_k?: number;
    /** The candidates. */
    readonly input_documents?: readonly SourceDocument[];
    /** Scored and in their new order. */
    readonly output_documents?: readonly SourceDocument[];
    /** Number of output documents. A non-negative integer. */
    readonly count?: number;
    /** A non-negative integer. */
    readonly duration_ms?: number;
  };
  /** an answer cites its sources */
  readonly 'resource.citation.recorded': {
    readonly citations?: readonly Citation[];
    /** Number of citations. A non-negative integer. */
    readonly count?: number;
  };
  /** result of an evaluation */
  readonly 'assessment.evaluation.recorded': {
    /** Metric. */
    readonly 'gen_ai.evaluation.name'?: string;
    /** The scale depends on the metric. */
    readonly 'gen_ai.evaluation.score.value'?: number;
    /** Such as `pass`, `fail`. */
    readonly 'gen_ai.evaluation.score.label'?: string;
    /** Needs capture level `redacted`. */
    readonly 'gen_ai.evaluation.explanation'?: string;
    /** Judge or check. */
    readonly evaluator?: string;
  };
  /** user feedback */
  readonly 'assessment.feedback.received': {
    /** Unbounded. */
    readonly rating?: number;
    /** Such as `thumbs_up`. */
    readonly label?: string;
    /** Needs capture level `redacted`. */
    readonly comment?: string;
    /** Needs capture level `redacted`. The result that the person wanted instead. */
    readonly correction?: string;
    /** Class of author, such as `human`. */
    readonly source?: string;
  };
  /** verdict of a content check */
  readonly 'assessment.guardrail.recorded': {
    readonly guardrail?: Guardrail;
  };
  /** command: answer a request */
  readonly 'control.attention.respond': {
    readonly answer: Answer;
  };
  /** command: cancel a run or the session */
  readonly 'control.cancel': {
    readonly scope: 'run' | 'session';
    /** Needs capture level `redacted`. */
    readonly reason?: string;
  };
  /** command: pause */
  readonly 'control.pause': JsonObject;
  /** command: continue */
  readonly 'control.resume': JsonObject;
  /** ack: the target will try */
  readonly 'control.accepted': JsonObject;
  /** ack: the target will not do it */
  readonly 'control.rejected': {
    readonly reason: 'unsupported' | 'unauthorized' | 'busy' | 'refused' | 'invalid';
    /** Needs capture level `redacted`. */
    readonly detail?: string;
  };
  /** The next piece of the message in `subject` (AEP-0007 §4). */
  readonly 'x.aepkit.message.delta': {
    /** Needs capture level `full`. */
    readonly text?: string;
    /** The length of the text, in UTF-16 code units. A non-negative integer. */
    readonly chars?: number;
  };
  /** A whole message from the agent, which replaces its pieces (AEP-0007 §2). */
  readonly 'x.aepkit.message.replied': {
    /** The same as `subject`. */
    readonly message_id: string;
    /** Needs capture level `redacted`. */
    readonly text?: string;
    /** The length of the original text, in UTF-16 code units. A non-negative integer. */
    readonly chars?: number;
  };
}

/** A type with a payload schema. */
export type PayloadType = keyof Payloads;

/** A registered type of AEP 0.1. Two of them are reserved and have no schema. */
export type CoreType = Exclude<PayloadType, `x.${string}`> | 'message.user.submitted' | 'message.agent.replied';

/**
 * The payload of a type.
 *
 * @example
 * const data: PayloadOf<'tool.completed'> = { tool: { name: 'Bash' }, duration_ms: 12 };
 */
export type PayloadOf<Type extends PayloadType> = Payloads[Type];
