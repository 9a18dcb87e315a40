// The bars of the performance page's chart. Each job names a benchmark's task, and its peers.

const WITH_HISTORY = ['socket.io', 'Durable Streams'];
const OTELCOL = ['otelcol JSON', 'otelcol protobuf'];
const REPLAY_WITH_TEXT = {
  title: 'Replay a session with text',
  task: 'Replay a session with 4 KB of text',
};

const JOBS = {
  'Node servers': [
    { title: 'Receive single Events', peers: WITH_HISTORY },
    {
      title: 'Receive batches with text',
      task: 'Receive batches of 20 with 4 KB of text',
      peers: WITH_HISTORY,
    },
    { title: 'Stream to 3 SSE readers', peers: ['better-sse'] },
    { title: 'Stream to 100 WebSockets', peers: ['socket.io'] },
    { ...REPLAY_WITH_TEXT, peers: WITH_HISTORY },
  ],
  'Native servers': [
    { title: 'Receive single Events', peers: ['Nchan'] },
    { title: 'Stream to 100 WebSockets', peers: ['Nchan'] },
    { title: 'Replay a session', peers: ['Nchan'] },
    { ...REPLAY_WITH_TEXT, peers: ['Nchan'] },
    { title: 'Store single Events', task: 'Single Events', peers: OTELCOL },
    { title: 'Store batches with text', task: 'Batches with text', peers: OTELCOL },
  ],
  Libraries: [
    {
      title: 'Parse and validate',
      task: 'Parse and validate, compact',
      peers: ['Ajv', 'TypeBox'],
    },
    {
      title: "Report a tool's output in full",
      task: 'A 4 KB result at full',
      peers: ['OpenTelemetry'],
    },
    {
      title: "Report a tool's output, redacted",
      task: 'A 4 KB result at redacted',
      peers: ['OpenTelemetry'],
    },
    {
      title: 'Redact 100 KB of text',
      task: 'Redact 100 KB of text with secrets',
      peers: ['secretlint'],
    },
    { title: 'Send bulk data over QUIC', task: 'QUIC: one MiB of a large push', peers: ['HTTP/2'] },
    { title: 'Import transcripts', peers: ['ccusage'] },
  ],
};

/** Returns each job with the peer that did best, and our `speed` relative to it. */
export function pickJobs(comparisons, groups = JOBS) {
  return Object.entries(groups).flatMap(([group, jobs]) =>
    jobs.map(({ title, task = title, peers }) => {
      const results = peers.map((peer) => {
        const found = comparisons.find((each) => each.task === task && each.peer === peer);
        if (found === undefined) throw new Error(`"${task}" has no result for ${peer}`);
        return { group, title, peer, speed: found.speed };
      });
      return results.toSorted((a, b) => a.speed - b.speed)[0];
    }),
  );
}
