// Gives every process the same host name, so that no store names the machine that filled it.
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';

Object.assign(os, { hostname: () => 'laptop' });
syncBuiltinESMExports();
