import protobuf from 'protobufjs';

/** The OTLP 1.x fields that aepkit uses, under their JSON names. The decoder skips the rest. */
const SCHEMA = `
edition = "2023";
option features.field_presence = IMPLICIT;
// SDKs truncate strings mid-character, and senders never retry a rejected batch.
option features.utf8_validation = NONE;

message Traces { repeated ResourceSpans resourceSpans = 1; }
message ResourceSpans { Resource resource = 1; repeated ScopeSpans scopeSpans = 2; }
message ScopeSpans { Scope scope = 1; repeated Span spans = 2; }
message Span {
  bytes traceId = 1;
  bytes spanId = 2;
  bytes parentSpanId = 4;
  string name = 5;
  int32 kind = 6;
  fixed64 startTimeUnixNano = 7;
  fixed64 endTimeUnixNano = 8;
  repeated KeyValue attributes = 9;
  uint32 droppedAttributesCount = 10;
  repeated SpanEvent events = 11;
  repeated Link links = 13;
  Status status = 15;
  fixed32 flags = 16;
}
message SpanEvent { string name = 2; repeated KeyValue attributes = 3; }
message Link { bytes traceId = 1; bytes spanId = 2; }
message Status { string message = 2; int32 code = 3; }

message Logs { repeated ResourceLogs resourceLogs = 1; }
message ResourceLogs { Resource resource = 1; repeated ScopeLogs scopeLogs = 2; }
message ScopeLogs { Scope scope = 1; repeated LogRecord logRecords = 2; }
message LogRecord {
  fixed64 timeUnixNano = 1;
  int32 severityNumber = 2;
  string severityText = 3;
  AnyValue body = 5;
  repeated KeyValue attributes = 6;
  fixed32 flags = 8;
  bytes traceId = 9;
  bytes spanId = 10;
  string eventName = 12;
}

message Resource { repeated KeyValue attributes = 1; }
message Scope { string name = 1; }
message KeyValue { string key = 1; AnyValue value = 2; }
message AnyValue {
  oneof value {
    string stringValue = 1;
    bool boolValue = 2;
    int64 intValue = 3;
    double doubleValue = 4;
    Values arrayValue = 5;
    KeyValues kvlistValue = 6;
  }
}
message Values { repeated AnyValue values = 1; }
message KeyValues { repeated KeyValue values = 1; }

// For logs, the first field of PartialSuccess has the JSON name rejectedLogRecords.
message Response { PartialSuccess partialSuccess = 1; }
message PartialSuccess { int64 rejectedSpans = 1; string errorMessage = 2; }
message Failure { string message = 2; }
`;

/** The body of a request or a response. */
export type MessageName = 'Traces' | 'Logs' | 'Response' | 'Failure';

let root: protobuf.Root | undefined;

/** Parses the schema on first use. */
export function getMessageType(name: MessageName): protobuf.Type {
  if (root === undefined) {
    root = protobuf.parse(SCHEMA).root;
    root.resolveAll();
  }
  return root.lookupType(name);
}
