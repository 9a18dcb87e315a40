import { boolean, list, string } from '@aepkit/config';

export const settings = {
  upstream: list({
    help: 'URLs of collectors and relays to read from, such as `http://127.0.0.1:8787`.',
  }),
  'upstream-token-file': string({
    help: 'File with the token for the upstream. For several upstreams, it has one line `URL token` for each.',
  }),
  'upstream-as-owner': boolean({
    default: true,
    flag: false,
    help: 'Reads with your own key if an upstream without a token is your collector on this machine.',
  }),
  'upstream-token': string({
    secret: true,
    flag: false,
    help: 'Token for the only upstream. It has no flag, because other users can see command lines.',
  }),
};
