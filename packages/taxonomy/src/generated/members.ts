// Made by scripts/generate.mjs from the payload table. Do not edit.

/** An object's listed members. For a list, the tree describes its elements. 0 ends the search. */
export interface MemberTree {
  readonly [name: string]: MemberTree | 0;
}

/** The members that the schemas list, by type. */
export const listedMembers: ReadonlyMap<string, MemberTree> = /* @__PURE__ */ new Map<string, MemberTree>([
  ["session.started",{"label":0,"parent":{"session":0,"run":0,"agent":0},"client":{"name":0,"version":0},"gen_ai.request.model":0,"cwd":0}],
  ["session.ended",{"reason":0,"duration_ms":0,"runs":0}],
  ["run.started",{"trigger":0,"prompt":0,"gen_ai.usage.input_tokens":0,"gen_ai.usage.output_tokens":0,"cost":{"currency":0,"total":0,"prompt":0,"completion":0,"cache":0,"reasoning":0}}],
  ["run.finished",{"duration_ms":0,"summary":0,"gen_ai.usage.input_tokens":0,"gen_ai.usage.output_tokens":0,"cost":{"currency":0,"total":0,"prompt":0,"completion":0,"cache":0,"reasoning":0}}],
  ["run.failed",{"reason":0,"error":{"type":0,"message":0},"duration_ms":0}],
  ["run.cancelled",{"by":0,"reason":0,"duration_ms":0}],
  ["tool.requested",{"tool":{"name":0,"call_id":0},"args_digest":0,"args_redacted":0,"args":0}],
  ["tool.completed",{"tool":{"name":0,"call_id":0},"duration_ms":0,"status":0,"result_digest":0,"result_redacted":0,"result":0,"gen_ai.usage.input_tokens":0,"gen_ai.usage.output_tokens":0,"cost":{"currency":0,"total":0,"prompt":0,"completion":0,"cache":0,"reasoning":0}}],
  ["tool.failed",{"tool":{"name":0,"call_id":0},"error":{"type":0,"message":0},"duration_ms":0}],
  ["tool.denied",{"tool":{"name":0,"call_id":0},"by":0,"rule":0}],
  ["attention.requested",{"kind":0,"prompt":0,"options":{"id":0,"label":0},"fields":{"id":0,"type":0,"label":0,"required":0,"multi":0,"other":0,"choices":{"id":0,"label":0},"min":0,"max":0},"expires_at":0,"respond_via":0,"context":0}],
  ["attention.answered",{"answer":{"option":0,"text":0,"values":0},"by":0,"via":0}],
  ["attention.resolved",{"resolution":0,"latency_ms":0}],
  ["attention.timeout",{"after_ms":0}],
  ["session.compacted",{"trigger":0,"strategy":0,"estimated_token_count":0,"forgotten":0,"gen_ai.usage.input_tokens":0,"gen_ai.usage.output_tokens":0}],
  ["run.step.started",{"name":0,"initial_num_steps":0}],
  ["run.step.finished",{"status":0}],
  ["progress.status",{"message":0,"phase":0,"percent":0}],
  ["progress.task.planned",{"task":{"id":0,"title":0},"parent":0}],
  ["progress.task.completed",{"task":{"id":0,"title":0},"status":0}],
  ["progress.artifact.produced",{"artifact":{"id":0,"name":0,"mime":0,"bytes":0,"uri":0}}],
  ["delegation.subagent.started",{"child":{"session":0,"run":0,"agent":0},"agent_type":0,"role":0}],
  ["delegation.subagent.stopped",{"child":{"session":0,"run":0,"agent":0},"agent_type":0,"status":0,"duration_ms":0}],
  ["attention.routed",{"to":0,"via":0}],
  ["agent.presence",{"state":0}],
  ["agent.idle",{"since_ms":0,"reason":0}],
  ["agent.health",{"status":0,"detail":0}],
  ["agent.heartbeat",{"tick":0,"interval_ms":0}],
  ["error.raised",{"error":{"type":0,"message":0},"code":0,"fatal":0}],
  ["state.snapshot",{"state":0,"key":0,"rev":0}],
  ["state.delta",{"delta":0,"key":0,"rev":0}],
  ["resource.retrieval.requested",{"query":0,"query_digest":0,"corpus":0,"top_k":0}],
  ["resource.retrieval.returned",{"documents":{"id":0,"score":0,"content_redacted":0,"content":0,"metadata":{}},"count":0,"corpus":0,"duration_ms":0}],
  ["resource.retrieval.reranked",{"query":0,"query_digest":0,"model":0,"top_k":0,"input_documents":{"id":0,"score":0,"content_redacted":0,"content":0,"metadata":{}},"output_documents":{"id":0,"score":0,"content_redacted":0,"content":0,"metadata":{}},"count":0,"duration_ms":0}],
  ["resource.citation.recorded",{"citations":{"source":{"id":0,"uri":0,"title":0},"cited_text_redacted":0,"cited_text":0,"offset":{"char":{"start":0,"end":0},"page":{"page":0,"start":0,"end":0},"block":{"block":0,"start":0,"end":0}},"document_index":0},"count":0}],
  ["assessment.evaluation.recorded",{"gen_ai.evaluation.name":0,"gen_ai.evaluation.score.value":0,"gen_ai.evaluation.score.label":0,"gen_ai.evaluation.explanation":0,"evaluator":0}],
  ["assessment.feedback.received",{"rating":0,"label":0,"comment":0,"correction":0,"source":0}],
  ["assessment.guardrail.recorded",{"guardrail":{"stage":0,"verdict":0,"categories":{"name":0,"score":0},"detector":{"name":0,"version":0},"explanation":0}}],
  ["control.attention.respond",{"answer":{"option":0,"text":0,"values":0}}],
  ["control.cancel",{"scope":0,"reason":0}],
  ["control.rejected",{"reason":0,"detail":0}],
  ["x.aepkit.message.delta",{"text":0,"chars":0}],
  ["x.aepkit.message.replied",{"message_id":0,"text":0,"chars":0}],
]);
