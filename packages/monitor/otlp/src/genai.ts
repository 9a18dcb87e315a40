// Entry `@aepkit/otlp/genai`: Events to the spans of OpenTelemetry's GenAI conventions, and back.
export { type AgentSpan, readSpan } from './genai/read-span.js';
export { readTrace, type TraceTurn } from './genai/read-trace.js';
export { SessionSpans } from './genai/session-spans.js';
export { type DueTrace, TraceBuffer } from './genai/trace-buffer.js';
