// The payload of each type, as `payload(members, required)`. nodes.ts explains the building blocks.
// After a change, run `pnpm run generate`. A `token` is an id or a name, which the capture level
// `metadata` may show. A `text` is free text, which needs `redacted` or `full`.
import type { PayloadType } from '../generated/payloads.js';
import {
  count,
  degraded,
  flag,
  list,
  number,
  object,
  objectOrText,
  oneOf,
  openObject,
  payload,
  type PayloadSchema,
  text,
  token,
  verbatim,
  withDescription,
} from './nodes.js';
import {
  answer,
  citation,
  document,
  errorInfo,
  fields,
  guardrail,
  options,
  toolRef,
  usage,
  usageAndCost,
} from './objects.js';

/** Types that every implementation supports (AEP-0002 §5.3). */
const mandatory: Readonly<Record<string, PayloadSchema>> = {
  'session.started': payload({
    label: text('A human-readable title, which may quote the task.'),
    parent: object(
      { session: token(), run: token(), agent: token() },
      ['session'],
      'Where a subagent session comes from.',
    ),
    client: object({ name: token(), version: token() }, ['name']),
    'gen_ai.request.model': token(),
    cwd: text('Working directory.'),
  }),
  'session.ended': payload({
    reason: oneOf(['normal', 'error', 'timeout', 'killed', 'compaction']),
    duration_ms: count(),
    runs: count('Number of runs.'),
  }),
  'run.started': payload({
    trigger: oneOf(['user', 'schedule', 'agent', 'control', 'resume']),
    prompt: text('What the agent was asked to do.'),
    ...usageAndCost,
  }),
  'run.finished': payload({ duration_ms: count(), summary: text(), ...usageAndCost }),
  'run.failed': payload(
    {
      reason: token('A machine-readable code, such as `error`, `rejected`, `budget_exceeded`.'),
      error: errorInfo,
      duration_ms: count(),
    },
    ['reason'],
  ),
  'run.cancelled': payload({
    by: oneOf(['user', 'control', 'policy', 'shutdown']),
    reason: text('Free text, unlike the reason of `run.failed`.'),
    duration_ms: count(),
  }),
  'tool.requested': payload(
    {
      tool: toolRef,
      args_digest: token('Digest of the original arguments.'),
      args_redacted: openObject('redacted', 'The arguments after the redaction pipeline.'),
      args: openObject('full', 'The original arguments.'),
    },
    ['tool'],
  ),
  'tool.completed': payload(
    {
      tool: toolRef,
      duration_ms: count(),
      status: token('Defaults to `success`.'),
      result_digest: token('Digest of the original result.'),
      result_redacted: objectOrText('redacted', 'The result after the redaction pipeline.'),
      result: objectOrText('full', 'The original result.'),
      ...usageAndCost,
    },
    ['tool'],
  ),
  'tool.failed': payload(
    { tool: toolRef, error: withDescription(errorInfo, 'May be empty.'), duration_ms: count() },
    ['tool', 'error'],
  ),
  'tool.denied': payload(
    {
      tool: toolRef,
      by: oneOf(['policy', 'user_setting', 'runtime']),
      rule: token('The policy that matched.'),
    },
    ['tool', 'by'],
  ),
  'attention.requested': payload(
    {
      kind: oneOf(['permission', 'input', 'auth', 'review', 'form', 'other']),
      prompt: degraded(
        token('The question or form title. Below `redacted`, it is generated from metadata.'),
        'prompt',
      ),
      options,
      fields,
      expires_at: { ...token('RFC 3339.'), format: 'date-time' },
      respond_via: list(
        { enum: ['control', 'oob'] },
        'How to answer: with a command, or outside of AEP (`oob`).',
      ),
      context: openObject('full'),
    },
    ['kind', 'prompt'],
  ),
  'attention.answered': payload(
    {
      answer: withDescription(answer, 'The answer that was applied.'),
      by: token('Who answered. Any string is allowed.'),
      via: oneOf(['control', 'oob']),
    },
    ['answer'],
  ),
  'attention.resolved': payload(
    { resolution: oneOf(['answered', 'auto', 'dismissed']), latency_ms: count() },
    ['resolution'],
  ),
  'attention.timeout': payload({ after_ms: count() }),
};

const task = object({ id: token(), title: text() });
const child = object(
  { session: token(), run: token(), agent: token() },
  [],
  'Identifies the subagent.',
);

/**
 * Optional and experimental types (AEP-0002 §5.4). The payloads of control types are from AEP-0004
 * §3 and §5.
 */
const optional: Readonly<Record<string, PayloadSchema>> = {
  'session.compacted': payload({
    trigger: token('Why, such as `auto`, `manual`, `threshold`. Any string is allowed.'),
    strategy: token('How, such as `truncate-middle`. Any string is allowed.'),
    estimated_token_count: count(),
    forgotten: count('Number of items dropped.'),
    ...usage,
  }),
  'run.step.started': payload({
    name: text('Label of the phase.'),
    initial_num_steps: count('Planned number of steps.'),
  }),
  'run.step.finished': payload({ status: token('Outcome, usually `success`.') }),
  'progress.status': payload({
    message: text(),
    phase: token(),
    percent: number(undefined, { minimum: 0, maximum: 100 }),
  }),
  'progress.task.planned': payload({ task, parent: token('The id of the parent task.') }),
  'progress.task.completed': payload({ task, status: token('`completed` by convention.') }),
  'progress.artifact.produced': payload({
    artifact: object({ id: token(), name: text(), mime: token(), bytes: count(), uri: text() }),
  }),
  'delegation.subagent.started': payload({ child, agent_type: token(), role: token() }),
  'delegation.subagent.stopped': payload({
    child,
    agent_type: token(),
    status: token('Outcome.'),
    duration_ms: count(),
  }),
  'attention.routed': payload({
    to: token('Surface, such as `slack`. Any string is allowed.'),
    via: token('The routing mechanism. Any string is allowed.'),
  }),
  'agent.presence': payload({ state: oneOf(['online', 'offline', 'busy']) }, ['state']),
  'agent.idle': payload({
    since_ms: count('How long the agent has been idle.'),
    reason: token('Such as `awaiting_input`.'),
  }),
  'agent.health': payload({ status: oneOf(['ok', 'degraded', 'failing']), detail: text() }, [
    'status',
  ]),
  'agent.heartbeat': payload({
    tick: count('Unrelated to `seq`.'),
    interval_ms: count('Expected time between heartbeats.'),
  }),
  'error.raised': payload({
    error: errorInfo,
    code: token(),
    fatal: flag('Whether it ended the run or session.'),
  }),
  'state.snapshot': payload({
    state: openObject('redacted'),
    key: token('State channel.'),
    rev: count('Revision of this snapshot.'),
  }),
  'state.delta': payload({
    delta: list(
      { type: 'object' },
      'RFC 6902 operations on the last snapshot of `key`.',
      'redacted',
    ),
    key: token('State channel.'),
    rev: count('The resulting revision.'),
  }),

  'resource.retrieval.requested': payload({
    query: text(),
    query_digest: token(),
    corpus: token('The index that was searched.'),
    top_k: count('Number of documents requested.'),
  }),
  'resource.retrieval.returned': payload({
    documents: list(document),
    count: count('Documents returned.'),
    corpus: token('The index that was searched.'),
    duration_ms: count(),
  }),
  'resource.retrieval.reranked': payload({
    query: text(),
    query_digest: token(),
    model: token('Name of the reranker.'),
    top_k: count('Documents kept.'),
    input_documents: list(document, 'The candidates.'),
    output_documents: list(document, 'Scored and in their new order.'),
    count: count('Number of output documents.'),
    duration_ms: count(),
  }),
  'resource.citation.recorded': payload({
    citations: list(citation),
    count: count('Number of citations.'),
  }),
  'assessment.evaluation.recorded': payload({
    'gen_ai.evaluation.name': token('Metric.'),
    'gen_ai.evaluation.score.value': number('The scale depends on the metric.'),
    'gen_ai.evaluation.score.label': token('Such as `pass`, `fail`.'),
    'gen_ai.evaluation.explanation': text(),
    evaluator: token('Judge or check.'),
  }),
  'assessment.feedback.received': payload({
    rating: number('Unbounded.'),
    label: token('Such as `thumbs_up`.'),
    comment: text(),
    correction: text('The result that the person wanted instead.'),
    source: token('Class of author, such as `human`.'),
  }),
  'assessment.guardrail.recorded': payload({ guardrail }),

  'control.attention.respond': payload({ answer }, ['answer']),
  'control.cancel': payload({ scope: oneOf(['run', 'session']), reason: text() }, ['scope']),
  'control.pause': payload(),
  'control.resume': payload(),
  'control.accepted': payload(),
  'control.rejected': payload(
    {
      reason: oneOf(['unsupported', 'unauthorized', 'busy', 'refused', 'invalid']),
      detail: text(),
    },
    ['reason'],
  ),
};

/**
 * The shapes of the draft AEP-0007, under our own names. A secret can span two pieces, where no
 * redaction would find it, so a piece's text needs `full`. Every gate follows from this table.
 */
const messages = {
  'x.aepkit.message.delta': withDescription(
    payload({ text: verbatim(), chars: count('The length of the text, in UTF-16 code units.') }),
    'The next piece of the message in `subject` (AEP-0007 §4).',
  ),
  'x.aepkit.message.replied': withDescription(
    payload(
      {
        message_id: token('The same as `subject`.'),
        text: text(),
        chars: count('The length of the original text, in UTF-16 code units.'),
      },
      ['message_id'],
    ),
    'A whole message from the agent, which replaces its pieces (AEP-0007 §2).',
  ),
};

/**
 * JSON Schema 2020-12 for the `data` of the 44 core types that have one, and of
 * `x.aepkit.message.*`, with `x-aep-capture` on every member (AEP-0002 §5). Additional members are
 * allowed, and count as `metadata`. {@link validatePayload} uses code generated from these objects.
 *
 * Your validator has to check `format`. The `$id`s are names, not addresses.
 */
export const payloadSchemas: Readonly<Record<PayloadType, PayloadSchema>> =
  /* @__PURE__ */ withSchemaIds({ ...mandatory, ...optional, ...messages });

function withSchemaIds(
  schemas: Readonly<Record<string, PayloadSchema>>,
): Readonly<Record<PayloadType, PayloadSchema>> {
  const entries = Object.entries(schemas).map(([type, schema]) => [
    type,
    {
      $schema: 'https://json-schema.org/draft/2020-12/schema',
      $id: `aep://schemas/0.1/types/${type}.schema.json`,
      ...schema,
    },
  ]);
  return Object.freeze(Object.fromEntries(entries) as Record<PayloadType, PayloadSchema>);
}
