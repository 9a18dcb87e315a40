import { endpointSettings, resolveSettings } from '../src/index.js';

const { values, origins } = resolveSettings(endpointSettings, { env: { AEP_PORT: '9000' } });
console.log(values.port, origins.port, values.host);
