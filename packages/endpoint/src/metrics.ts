import { Counter, Gauge, Histogram, Registry } from 'prom-client';

import type { EndpointHub } from './endpoint-hub.js';
import type { Watermarks } from './limits.js';
import type { LinkState } from './upstream/link.js';

/** Parts of an endpoint that have numbers. */
export interface MetricSources {
  readonly hub: EndpointHub;
  readonly watermarks: Watermarks;
  readonly upstreams: () => ReadonlyMap<string, LinkState>;
  readonly storeBytes: (() => Promise<number>) | undefined;
}

/**
 * A metric. If `value` is an object, its keys are the values of `label`. A name that ends in
 * `_total` is a counter.
 */
type Row = readonly [
  name: string,
  help: string,
  value: number | Readonly<Record<string, number>> | undefined,
  label?: string,
];

const STORE_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 5];

/** No label has a value that a caller can choose, so the number of series is bounded. */
async function readRows({
  hub,
  watermarks,
  upstreams,
  storeBytes,
}: MetricSources): Promise<readonly Row[]> {
  const stats = hub.stats();
  // `late` and `unbuffered` Events are new and delivered live, but never replayed.
  const outcomes = {
    stored: stats.admitted,
    duplicate: stats.duplicates,
    late: stats.late,
    unbuffered: stats.unbuffered,
    rejected: hub.rejectedEvents,
  };
  const links = { connecting: 0, open: 0, rejected: 0 };
  for (const state of upstreams().values()) links[state] += 1;
  const { rss, heapUsed } = process.memoryUsage();
  const { user, system } = process.cpuUsage();
  return [
    ['aep_ready', '1 if new Events are accepted, otherwise 0.', Number(hub.problem === undefined)],
    [
      'aep_ingested_events_total',
      'Valid Events that arrived. Each attempt counts.',
      outcomes,
      'outcome',
    ],
    ['aep_rejected_requests_total', 'Error responses.', hub.rejections, 'status'],
    ['aep_delivered_events_total', 'Events sent to consumers, replays included.', stats.delivered],
    [
      'aep_dropped_events_total',
      'Events that a connected consumer did not get.',
      { 'slow-consumer': stats.dropped },
      'reason',
    ],
    ['aep_closed_connections_total', 'Streams and WebSockets that ended.', stats.closed, 'reason'],
    [
      'aep_connections',
      'Open streams and WebSockets.',
      stats.connections - hub.ofPlugins.connections,
    ],
    [
      'aep_subscriptions',
      'Subscriptions of consumers.',
      stats.subscriptions - hub.ofPlugins.subscriptions,
    ],
    [
      'aep_queue_bytes',
      'Size of the Events that wait.',
      { consumers: stats.queuedBytes, store: stats.uncommittedBytes },
      'queue',
    ],
    ['aep_replays_total', 'Subscriptions that asked for stored Events.', stats.replays],
    [
      'aep_replay_misses_total',
      'Times that a consumer missed Events that cannot be replayed.',
      stats.gaps,
    ],
    ['aep_upstreams', 'Links to upstreams.', links, 'state'],
    // If the store fails, only this row is left out, because the other numbers matter most then.
    [
      'aep_store_bytes',
      'Size of the history on disk.',
      await storeBytes?.().catch(() => undefined),
    ],
    ['aep_disk_free_bytes', 'Free space on the disk of the history.', watermarks.freeBytes],
    ['aep_memory_bytes', 'Memory that counts for max-memory-mb.', watermarks.memoryBytes],
    ['process_resident_memory_bytes', 'Memory of the process, mapped files included.', rss],
    ['process_cpu_seconds_total', 'Processor time of the process.', (user + system) / 1e6],
    [
      'process_start_time_seconds',
      'Start of the process, since 1970.',
      Math.round(performance.timeOrigin / 1000),
    ],
    ['nodejs_heap_size_used_bytes', 'JavaScript objects of the main thread.', heapUsed],
    [
      'nodejs_active_resources',
      'Sockets, timers and other handles that keep the process running.',
      process.getActiveResourcesInfo().length,
    ],
  ];
}

/**
 * Returns a function that answers `GET /metrics`. An endpoint loads this file at the first such
 * request, because most never get one.
 */
export function createMetrics(sources: MetricSources): () => Promise<Response> {
  const latency = new Histogram({
    name: 'aep_store_duration_seconds',
    help: 'Time from accepting a batch to its commit.',
    buckets: STORE_SECONDS,
    registers: [],
  });
  sources.hub.onStored = (seconds) => latency.observe(seconds);
  return async () => {
    // Each request gets new metrics that start at 0, so `inc` sets their value. Only the histogram
    // lasts, from the first request on.
    const registry = new Registry();
    registry.registerMetric(latency);
    for (const [name, help, value, label = ''] of await readRows(sources)) {
      if (value === undefined) continue;
      const options = {
        name,
        help,
        labelNames: label === '' ? [] : [label],
        registers: [registry],
      };
      const metric = name.endsWith('_total') ? new Counter(options) : new Gauge(options);
      if (typeof value === 'number') metric.labels().inc(value);
      else for (const [key, count] of Object.entries(value)) metric.labels(key).inc(count);
    }
    return new Response(await registry.metrics(), {
      headers: { 'content-type': registry.contentType, 'cache-control': 'no-store' },
    });
  };
}
