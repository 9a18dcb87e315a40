import './home-guard.js';

export { ENDPOINT_REQUESTS, ENDPOINT_VARYING } from './endpoint-requests.js';
export { buildEvent, buildSession, buildWire } from './events.js';
export { withoutHanging } from './growth.js';
export { describeHookEvents } from './hook-events.js';
export { needsNginx, startNginx } from './nginx.js';
export { reservePort } from './ports.js';
export { launch, launchNode, tempDir } from './process.js';
export { findProgram } from './programs.js';
export { clientFrame, httpRequest, upgradeRequest } from './raw-requests.js';
export { startReceiver } from './receiver.js';
export { recordResponses } from './record-responses.js';
export { copyTranscripts, readRecording, testHost } from './recordings.js';
export { seedOfTheDay } from './seed.js';
export { selfSigned } from './self-signed.js';
export { loneSharing } from './sharing.js';
export { cuttingProxy, rawClient } from './sockets.js';
export { tick, watchLogger } from './waiting.js';

export type { EventOverrides } from './events.js';
export type { RecordedCall } from './hook-events.js';
export type { Exit, Launched, TempDir } from './process.js';
export type { Receiver } from './receiver.js';
export type { Step } from './record-responses.js';
export type { RecordedLine } from './recordings.js';
export type { RawClient } from './sockets.js';
export type { WatchedLogger } from './waiting.js';
export { FROM_LOOPBACK } from './loopback.js';
