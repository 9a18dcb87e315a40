import { HISTORY } from '@aepkit/history/storage';
import { type OtlpExportState, ROUTES } from '@aepkit/model/api';
import { createClient, ignoreNotFound } from '@aepkit/model/api/client';
import { nodeFetch } from '@aepkit/model/api/node';
import { definePlugin, type Host, optional } from '@aepkit/plugin';
import { type Finding, ok, problem, warning } from '@aepkit/plugin/doctor';
import { formatCount } from '@aepkit/utils';

import { API, RETENTION } from '../core/index.js';
import type { Exporter } from './exporter.js';
import { loadExports, settings } from './settings.js';

/** Sends the history to an OpenTelemetry receiver, and adds `GET /api/otlp-export`. */
export const otlpExportPlugin = definePlugin({
  name: 'otlp-export',
  settings,
  needs: { api: API, history: HISTORY, retention: optional(RETENTION) },
  async check(values) {
    await loadExports(values);
  },
  async setup(host, values, { api, history, retention }) {
    const exporters: Exporter[] = [];
    for (const exportSettings of await loadExports(values)) {
      // Loaded lazily, because few monitors export and protobufjs is slow to load.
      const { Exporter } = await import('./exporter.js');
      const exporter = new Exporter({ settings: exportSettings, history, logger: host.logger });
      retention?.keepAfter(() => exporter.readOffset());
      exporters.push(exporter);
    }

    const readStates = (): OtlpExportState[] => exporters.map(({ state }) => state);
    api(ROUTES['GET /api/otlp-export'], () => ({ signals: readStates() }));
    if (exporters.length === 0) return undefined;
    addMetrics(host, readStates);

    return {
      async start() {
        for (const exporter of exporters) await exporter.load();
      },
      ready() {
        for (const exporter of exporters) exporter.start();
      },
      async stop() {
        await Promise.all(exporters.map((exporter) => exporter.stop(values['shutdown-ms'])));
      },
    };
  },
  async *doctor(_values, { monitor }) {
    if (monitor === undefined) return;
    const api = createClient({ ...monitor, fetch: nodeFetch });
    const response = await api.call('GET /api/otlp-export').catch(ignoreNotFound);
    for (const state of response?.signals ?? []) yield* diagnose(state);
  },
});

export { otlpExportPlugin as default };

function addMetrics(host: Host, readStates: () => readonly OtlpExportState[]): void {
  const add = (name: string, help: string, read: (state: OtlpExportState) => number): void =>
    host.metric({
      name: `aep_otlp_export_${name}`,
      help,
      label: 'signal',
      read: () => Object.fromEntries(readStates().map((state) => [state.signal, read(state)])),
    });
  add('waiting_events', 'Events that are not exported yet.', ({ waiting }) => waiting);
  add('sent_total', 'Spans or log records that the receiver has accepted.', ({ sent }) => sent);
  add(
    'rejected_total',
    'Spans or log records that the receiver rejected.',
    ({ rejected }) => rejected,
  );
  add('failing', '1 if the last attempt has failed.', ({ error }) => Number(error !== null));
}

function* diagnose(state: OtlpExportState): Generator<Finding> {
  const { signal, url, waiting, sent, rejected, error } = state;
  const item = signal === 'traces' ? 'span' : 'log record';
  const backlog = `${formatCount(waiting, 'Event')} to export`;
  if (rejected > 0) {
    yield warning(
      `${url} has rejected ${formatCount(rejected, item)} since startup`,
      'See the monitor log for the reasons. Rejected items are not retried.',
    );
  }
  if (error !== null) {
    yield problem(
      `cannot export to ${url}: ${error} (${backlog})`,
      'Make sure the receiver is running, and check otlp-export and otlp-headers-file. Events are queued in the meantime.',
    );
  } else if (sent === 0) {
    yield ok(`nothing was exported to ${url} since startup, ${backlog}`);
  } else {
    yield ok(`${url} has accepted ${formatCount(sent, item)}, ${backlog}`);
  }
}
