import pg from 'pg';

const { BOOL, INT2, INT4, INT8, JSON: JSON_TEXT, JSONB } = pg.types.builtins;

/** Other types stay text, so select an array with `to_json`, and bytes with `encode`. */
const PARSERS = new Map<number, (text: string) => unknown>([
  [BOOL, (text) => text === 't'],
  [INT2, Number],
  [INT4, Number],
  // Our offsets and times fit into a number.
  [INT8, Number],
  [JSON_TEXT, JSON.parse],
  [JSONB, JSON.parse],
]);

const types: pg.CustomTypesConfig = { getTypeParser: (oid: number) => PARSERS.get(oid) ?? String };

/**
 * A client that ignores what the app has set up for its own queries, in `pg.types` and
 * `pg.defaults`. Only the address, the login and `ssl` still fall back to those defaults, since
 * ignoring `ssl` could turn off TLS unnoticed.
 */
export class IsolatedClient extends pg.Client {
  declare binary: boolean;
  declare readonly connectionParameters: object;

  constructor(config: pg.ClientConfig = {}) {
    super({ ...config, types, client_encoding: 'utf8' });
    // `pg` replaces a false or empty option with its default, so these can only be reset afterward.
    const { searchParams } = new URL(config.connectionString ?? 'postgres://');
    this.binary = false;
    Object.assign(this.connectionParameters, {
      options: searchParams.get('options') ?? process.env.PGOPTIONS,
      lock_timeout: searchParams.get('lock_timeout'),
      idle_in_transaction_session_timeout: searchParams.get('idle_in_transaction_session_timeout'),
      replication: undefined,
    });
  }
}
