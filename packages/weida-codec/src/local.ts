// The framing that weida adds on local sockets and named pipes (weida §2.1).
export { decodeLocalPreamble, encodeLocalPreamble, GROUP_TOKEN_BYTES } from './local-preamble.js';
export { encodePipeChunk, PipeReader } from './pipe.js';

export type { LocalPreamble } from './local-preamble.js';
export type { PipeEvent } from './pipe.js';
