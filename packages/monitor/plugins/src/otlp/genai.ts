// Converts between Events and spans that follow OpenTelemetry's GenAI conventions.
export { type AgentSpan, readSpan } from './genai/read-span.js';
export { readTrace, type TraceTurn } from './genai/read-trace.js';
export { SessionSpans } from './genai/session-spans.js';
export { type BufferedTrace, type DueTrace, TraceBuffer } from './genai/trace-buffer.js';
export { parseEmbedded } from './genai/read-texts.js';
export { toArguments } from './genai/tool-values.js';
