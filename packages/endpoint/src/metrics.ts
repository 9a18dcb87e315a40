import type { HubStats } from '@aepkit/hub';
import type { Metric } from '@aepkit/plugin';
import { systemTimers, within } from '@aepkit/utils';
import type { Histogram } from 'prom-client';

import type { EndpointHub } from './endpoint-hub.js';
import { findProblem, type HealthSources, STORE_TIMEOUT_MS } from './health.js';
import { findStoreStart } from './store-start.js';

const LATENCY_BUCKETS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 5];
/** Prometheus's syntax for metric and label names. */
const NAME = /^[a-z_]\w*$/i;

type ConnectionCounts = Pick<HubStats, 'connections' | 'subscriptions'>;

/** The metrics of an endpoint and its plugins. */
export class Metrics {
  readonly #hub: EndpointHub;
  readonly #metrics: Metric[];
  #excluded: ConnectionCounts = { connections: 0, subscriptions: 0 };
  #latency: Histogram | undefined;

  constructor(sources: HealthSources) {
    this.#hub = sources.hub;
    this.#metrics = [...hubMetrics(sources, () => this.#excluded), ...resourceMetrics(sources)];
  }

  /** Leaves the connections and subscriptions that are open now out of all later readings. */
  excludeOpenConnections(): void {
    this.#excluded = this.#hub.stats();
  }

  add(metric: Metric): void {
    const { name, label = name } = metric;
    if (!NAME.test(name) || !NAME.test(label)) {
      throw new TypeError(`the metric ${name} has an invalid name or label`);
    }
    if (this.#metrics.some((existing) => existing.name === name)) {
      throw new TypeError(`the metric ${name} already exists`);
    }
    this.#metrics.push(metric);
  }

  /** Serves `GET /metrics`. prom-client loads lazily, since most endpoints are never scraped. */
  async respond(): Promise<Response> {
    const { Counter, Gauge, Histogram, Registry } = await import('prom-client');
    this.#latency ??= new Histogram({
      name: 'aep_store_duration_seconds',
      help: 'Time from accepting a batch to its commit.',
      buckets: LATENCY_BUCKETS_SECONDS,
      registers: [],
    });
    this.#hub.onStored = (seconds) => this.#latency?.observe(seconds);

    // Each scrape builds fresh metrics, so `inc` sets their value. Only the histogram persists.
    const registry = new Registry();
    registry.registerMetric(this.#latency);
    const refusals = new Counter({
      name: 'aep_token_refusals_total',
      help: 'Requests, messages and batches of a known token that were refused or had to wait.',
      labelNames: ['token', 'status'],
      registers: [registry],
    });
    for (const { labels, count } of this.#hub.refusals.list()) refusals.inc(labels, count);
    // They're read together, so that the waits for a store that hangs don't add up.
    const readings = await Promise.allSettled(this.#metrics.map(async (metric) => metric.read()));
    for (const [index, { name, help, label }] of this.#metrics.entries()) {
      const reading = readings[index];
      const value = reading?.status === 'fulfilled' ? reading.value : undefined;
      if (value === undefined) continue;
      try {
        const labelNames = label === undefined ? [] : [label];
        const options = { name, help, labelNames, registers: [] };
        const series = name.endsWith('_total') ? new Counter(options) : new Gauge(options);
        if (typeof value === 'number') series.labels().inc(value);
        else for (const [key, count] of Object.entries(value)) series.labels(key).inc(count);
        registry.registerMetric(series);
      } catch {
        // Skip an invalid metric like a failing one, since that's when the others matter most.
      }
    }
    const headers = { 'content-type': registry.contentType, 'cache-control': 'no-store' };
    return new Response(await registry.metrics(), { headers });
  }
}

/** Callers can't influence label values, so cardinality is bounded. */
function hubMetrics(sources: HealthSources, excluded: () => ConnectionCounts): Metric[] {
  const { hub } = sources;
  const readOutcomes = () => {
    // Only a cursor replays `late` Events, and nothing replays `unbuffered` ones.
    const { admitted, duplicates, late, unbuffered } = hub.stats();
    return {
      stored: admitted,
      duplicate: duplicates,
      late,
      unbuffered,
      rejected: hub.rejectedEvents,
    };
  };
  return [
    {
      name: 'aep_ready',
      help: '1 if /readyz would answer 200, otherwise 0.',
      read: async () => Number((await findProblem(sources)) === undefined),
    },
    {
      name: 'aep_ingested_events_total',
      help: 'Valid Events that arrived. Each attempt counts.',
      label: 'outcome',
      read: readOutcomes,
    },
    {
      name: 'aep_rejected_requests_total',
      help: 'Error responses.',
      label: 'status',
      read: () => hub.rejections,
    },
    {
      name: 'aep_delivered_events_total',
      help: 'Events sent to consumers, replays included.',
      read: () => hub.stats().delivered,
    },
    {
      name: 'aep_catch_ups_total',
      help: 'How often a consumer fell behind, and had to catch up from the store.',
      read: () => hub.stats().catchUps,
    },
    {
      name: 'aep_consumers_behind',
      help: 'Connected consumers that have yet to catch up from the store.',
      read: () => hub.stats().behind,
    },
    {
      name: 'aep_dropped_events_total',
      help: 'Events that the store deleted before a connected consumer had got them.',
      label: 'reason',
      read: () => ({ 'slow-consumer': hub.stats().dropped }),
    },
    {
      name: 'aep_closed_connections_total',
      help: 'Streams and WebSockets that ended.',
      label: 'reason',
      read: () => hub.stats().closed,
    },
    {
      name: 'aep_connections',
      help: 'Open streams and WebSockets.',
      read: () => hub.stats().connections - excluded().connections,
    },
    {
      name: 'aep_subscriptions',
      help: 'Active consumer subscriptions.',
      read: () => hub.stats().subscriptions - excluded().subscriptions,
    },
    {
      name: 'aep_queue_bytes',
      help: 'Size of queued Events.',
      label: 'queue',
      read: () => ({ consumers: hub.stats().queuedBytes, store: hub.stats().uncommittedBytes }),
    },
    {
      name: 'aep_replays_total',
      help: 'Subscriptions that asked for stored Events.',
      read: () => hub.stats().replays,
    },
    {
      name: 'aep_replay_misses_total',
      help: 'Times that a consumer missed Events that cannot be replayed.',
      read: () => hub.stats().gaps,
    },
  ];
}

function resourceMetrics({ watermarks, store }: HealthSources): Metric[] {
  const readCpuSeconds = (): number => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  };
  return [
    { name: 'aep_store_bytes', help: 'Size of the history on disk.', read: () => store.bytes?.() },
    {
      name: 'aep_store_start_time_seconds',
      help: 'How far back the store goes, as a Unix time.',
      read: () => within(systemTimers, STORE_TIMEOUT_MS, findStoreStart(store)),
    },
    {
      name: 'aep_disk_free_bytes',
      help: 'Free space on the disk that holds the history.',
      read: () => watermarks.freeBytes,
    },
    {
      name: 'aep_memory_bytes',
      help: 'Memory that counts toward max-memory-mb.',
      read: () => watermarks.memoryBytes,
    },
    {
      name: 'process_resident_memory_bytes',
      help: 'Resident memory, including mapped files.',
      read: () => process.memoryUsage.rss(),
    },
    {
      name: 'process_cpu_seconds_total',
      help: 'Total user and system CPU time.',
      read: readCpuSeconds,
    },
    {
      name: 'process_start_time_seconds',
      help: 'Process start time since the Unix epoch.',
      read: () => Math.round(performance.timeOrigin / 1000),
    },
    {
      name: 'nodejs_heap_size_used_bytes',
      help: 'Heap used by the main thread.',
      read: () => process.memoryUsage().heapUsed,
    },
    {
      name: 'nodejs_active_resources',
      help: 'Sockets, timers and other handles that keep the process running.',
      read: () => process.getActiveResourcesInfo().length,
    },
  ];
}
