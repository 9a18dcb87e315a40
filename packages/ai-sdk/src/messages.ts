// Passes the model's text to its turn. A message is the text of one response, up to its end or its
// next tool call.
import type { Run } from '@aepkit/emitter';

/** A provider's response: `stream` for `streamText`, and `content` for `generateText`. */
interface ModelResponse {
  stream?: ReadableStream<Part>;
  readonly content?: readonly Part[];
}

interface Part {
  readonly type: string;
  readonly text?: string;
  readonly delta?: string;
}

/** Sees each part before the SDK does, so a message always precedes the call that ends it. */
export function reportText(run: Run, response: ModelResponse): void {
  let wholeText = '';
  function add({ type, text = '', delta }: Part): void {
    if (type === 'text') {
      wholeText += text;
    } else if (type === 'text-delta') {
      // The SDK lags behind us, so an earlier call may start in the middle of this message.
      run.text(delta, { end: false });
    } else if (type === 'tool-call' || type === 'finish') {
      run.text(wholeText, { end: true });
      wholeText = '';
    }
  }

  for (const part of response.content ?? []) add(part);
  // This also ends what's left of a response that the SDK has abandoned, to retry it.
  add({ type: 'finish' });
  if (response.stream === undefined) return;
  const tap = new TransformStream<Part, Part>({
    transform(part, controller) {
      add(part);
      controller.enqueue(part);
    },
  });
  response.stream = response.stream.pipeThrough(tap);
}
