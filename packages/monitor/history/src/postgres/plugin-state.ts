import type { StateTable } from '@aepkit/endpoint';
import type { Query } from '@aepkit/log-postgres/extend';

/** Versions are random, because a counter would repeat after a restore or failover. */
export const PLUGIN_STATE =
  'CREATE TABLE aepkit.plugin_state (name text PRIMARY KEY, json text NOT NULL, version text NOT NULL DEFAULT gen_random_uuid());';

const READ =
  'SELECT name, version, CASE WHEN version <> ALL ($1::text[]) THEN json END AS json FROM aepkit.plugin_state';
const INSERT = 'INSERT INTO aepkit.plugin_state VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING 1';
const UPDATE =
  'UPDATE aepkit.plugin_state SET json = $2, version = DEFAULT WHERE name = $1 AND version = $3 RETURNING 1';

export function pluginStates(query: Query): StateTable {
  return {
    read: (knownVersions) => query(READ, knownVersions),
    async write(name, json, version) {
      const result =
        version === undefined ? query(INSERT, name, json) : query(UPDATE, name, json, version);
      return (await result).length > 0;
    },
  };
}
