// The two servers that `aep` can run. Importing this file loads all their plugins.
import { defineProgram } from '@aepkit/collector';
import type { SettingSources } from '@aepkit/config';
import { collectSettings, type EndpointDefinition } from '@aepkit/endpoint';
import { RELAY } from '@aepkit/relay';

import { HOOK_PROGRAM, MAIN_PROGRAM, USER_SOURCES } from './installation.js';

/** A server, and where its settings come from if it gets no flags. */
export interface Server extends EndpointDefinition {
  readonly sources: SettingSources;
}

const COLLECTOR = defineProgram({
  sources: USER_SOURCES,
  hookCommand: HOOK_PROGRAM,
  main: MAIN_PROGRAM,
});

/** The servers can share a settings file, so each ignores the settings of the other. */
export const SERVERS: Readonly<Record<'collector' | 'relay', Server>> = {
  collector: { ...COLLECTOR, sources: { ...USER_SOURCES, foreign: collectSettings(RELAY) } },
  // The settings file of the user is for the collector. A relay reads a file only if you name one.
  relay: { ...RELAY, sources: { env: process.env, foreign: collectSettings(COLLECTOR) } },
};
