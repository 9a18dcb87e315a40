// The two halves of the HTTP client, each without the other.
import { postTransport, type PostTransportOptions } from '../../src/http/post-transport.js';
import { sseTransport, type SseTransportOptions } from '../../src/http/sse-transport.js';
import { BatchUploader } from '../../src/resume/batch-uploader.js';
import type { ResumeItem } from '../../src/resume/items.js';
import type {
  StreamClosedReason,
  StreamLimits,
  StreamOptions,
} from '../../src/resume/stream-parts.js';
import { StreamSubscription } from '../../src/resume/stream-subscription.js';

export type SseItem = ResumeItem<StreamClosedReason>;
export type SseOptions = SseTransportOptions & StreamOptions & StreamLimits;

export function sseSubscription(options: SseOptions): StreamSubscription {
  return new StreamSubscription(sseTransport(options), options);
}

export function httpUploader(options: PostTransportOptions): BatchUploader {
  return new BatchUploader(options, postTransport(options));
}
