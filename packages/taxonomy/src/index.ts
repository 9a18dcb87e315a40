export { checkEmission } from './check-emission.js';
export { GateError } from './errors.js';
export { gateData } from './gate-data.js';
export { gate } from './gate.js';
export { lowerData } from './lower-data.js';
export { registry, typeEntry } from './registry.js';
export { StreamValidator } from './stream/stream-validator.js';
export { payloadSchemas } from './table/payloads.js';
export { hasContent } from './unlisted.js';
export { payloadOf, validatePayload } from './validate-payload.js';

export type { GateErrorCode } from './errors.js';
export type { GateContext } from './gate-data.js';
export type {
  Answer,
  Choice,
  Citation,
  CoreType,
  Cost,
  ErrorInfo,
  FieldSpec,
  Guardrail,
  PayloadOf,
  Payloads,
  PayloadType,
  SourceDocument,
  ToolRef,
} from './generated/payloads.js';
export type { LowerContext, LoweredData } from './lower-data.js';
export type { IssueOptions, PayloadIssue, PayloadIssueCode } from './payload-issue.js';
export type { Redactor } from './redactor.js';
export type { TypeEntry, TypeScope, TypeStatus } from './registry.js';
export type { StreamIssue, StreamIssueCode } from './stream/stream-issue.js';
export type { StreamOptions } from './stream/stream-state.js';
export type { Degraded, GatedLevel, PayloadSchema } from './table/nodes.js';
export type { VendorPayloads } from './producer/event-types.js';
export type { JsonObject, WireEvent } from '@aepkit/envelope';
