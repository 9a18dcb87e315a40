// The rows of the performance page. Each job names a benchmark's task, and its peers with what they
// leave out.

const SOCKET_IO = { 'socket.io': 'no validation or deduplication' };
const WITH_HISTORY = { ...SOCKET_IO, 'Durable Streams': 'no validation or filters' };
const NCHAN = { Nchan: 'never parses a message' };

const JOBS = {
  'Node servers': [
    { title: 'Receive single Events', peers: WITH_HISTORY },
    {
      title: 'Receive batches with text',
      task: 'Receive batches of 20 with 4 KB of text',
      peers: WITH_HISTORY,
    },
    { title: 'Stream to 3 SSE readers', peers: { 'better-sse': 'no parsing or history' } },
    { title: 'Stream to 100 WebSockets', peers: SOCKET_IO },
    {
      title: 'Replay a session with text',
      task: 'Replay a session with 4 KB of text',
      peers: WITH_HISTORY,
    },
  ],
  'Native servers': [
    { title: 'Receive single Events', peers: NCHAN },
    { title: 'Stream to 100 WebSockets', peers: NCHAN },
    { title: 'Replay a session', peers: NCHAN },
    {
      title: 'Replay a session with text',
      task: 'Replay a session with 4 KB of text',
      peers: NCHAN,
    },
    {
      title: 'Store single Events',
      task: 'Collector on files: single Events',
      peers: { JetStream: 'never parses a message' },
    },
    {
      title: 'Store batches with text',
      task: 'Collector on files: batches of 20 with 4 KB of text',
      peers: {
        JetStream: 'never parses a message',
        'JetStream, packed': 'one blob per batch',
      },
    },
  ],
  Libraries: [
    {
      title: 'Parse and validate',
      task: 'Parse and validate, compact',
      peers: {
        'JSON.parse and Ajv': 'allows duplicate keys',
        'JSON.parse and TypeBox': 'fewer rules',
      },
    },
    {
      title: "Report a tool's output in full",
      task: 'A 4 KB result at full',
      peers: { OpenTelemetry: 'no validation or ceilings' },
    },
    {
      title: "Report a tool's output, redacted",
      task: 'A 4 KB result at redacted',
      peers: { OpenTelemetry: 'no validation or redaction' },
    },
    {
      title: 'Redact 100 KB of text',
      task: 'Redact 100 KB of text with secrets',
      peers: { secretlint: 'no passwords by context' },
    },
    {
      title: 'Send bulk data over QUIC',
      task: 'QUIC: one MiB of a large push',
      peers: { 'HTTP/2': 'one lost packet stalls all streams' },
    },
    { title: 'Import transcripts', peers: { ccusage: 'only adds up tokens' } },
  ],
};

/** Returns each job with the peer that did best in `rows`, and our `speed` relative to it. */
export function pickJobs(rows, groups = JOBS) {
  return Object.entries(groups).flatMap(([group, jobs]) =>
    jobs.map(({ title, task = title, peers }) => {
      const results = Object.entries(peers).map(([peer, omits]) => {
        const row = rows.find(({ comparison: each }) => each?.task === task && each.peer === peer);
        if (row === undefined) throw new Error(`"${task}" has no result for ${peer}`);
        return { group, title, peer, omits, speed: row.value };
      });
      return results.toSorted((a, b) => a.speed - b.speed)[0];
    }),
  );
}
