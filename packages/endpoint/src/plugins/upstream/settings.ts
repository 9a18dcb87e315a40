import { boolean, choice, list, string } from '@aepkit/config';
import { CAPTURES } from '@aepkit/envelope';

export const settings = {
  upstream: list({
    help: 'URLs of collectors and relays to read from, such as `http://127.0.0.1:8787`.',
  }),
  'upstream-filter': {
    ...string({
      guardsAccess: true,
      help: 'Filter for the Events to copy, such as `{"type":"tool.*"}`. After a change, upstreams are read again from the start.',
    }),
    placeholder: 'json',
    expected: `a filter's JSON in a string, such as '{"type":"tool.*"}'`,
  },
  'upstream-capture': choice({
    guardsAccess: true,
    values: CAPTURES,
    default: 'full',
    help: 'Highest capture level to copy. With `redacted`, `full` Events only keep their text if the upstream has `redact-at`.',
  }),
  'upstream-token-file': string({
    path: true,
    guardsAccess: true,
    help: 'File containing the upstream token. For several upstreams, use one `URL token` line each.',
  }),
  'upstream-as-owner': boolean({
    guardsAccess: true,
    default: true,
    flag: false,
    help: 'Reads your own servers on this machine with their local key, if an upstream has no token.',
  }),
  'upstream-token': string({
    guardsAccess: true,
    secret: true,
    flag: false,
    help: 'Token to use with a single upstream. There is no flag for it, because other users can see command lines.',
  }),
};
