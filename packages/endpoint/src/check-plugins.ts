// Static checks that run no plugin code, so `aep config check` can use them too.
import type { Plugin } from '@aepkit/plugin';
import { FILE_RELOADS, ROUTE_REJECTIONS, SERVICE_WORKERS, SETTINGS } from '@aepkit/plugin/internal';
import { isObject } from '@aepkit/utils';

import type { EndpointDefinition } from './definition.js';
import { EndpointError } from './errors.js';

/** Applies to both plugin names and setting keys. */
const NAME = /^[a-z][a-z\d]*(?:-[a-z\d]+)*$/;
const SCHEME = /^[a-z][a-z\d+.-]+$/;

type Properties = Readonly<Record<string, unknown>>;

/** Throws a TypeError unless `value` is shaped like a plugin. */
export function checkShape(value: unknown): Plugin {
  if (!isObject(value)) {
    throw new TypeError('it must be an object with a name and a setup function');
  }
  const {
    name,
    setup,
    store,
    check,
    doctor,
    settings = {},
    needs = {},
    provides = [],
  } = value as Properties;
  assertShape(
    typeof name === 'string' && NAME.test(name),
    'name must be lower-case letters, digits and dashes',
  );
  assertShape(
    typeof setup === 'function' || (setup === undefined && store !== undefined),
    'setup must be a function',
  );
  assertShape(
    store === undefined || isLogProvider(store),
    "store must have an open function, and lower-case schemes such as ['nats']",
  );
  assertShape(isOptionalFunction(check), 'check must be a function');
  assertShape(isOptionalFunction(doctor), 'doctor must be a function');
  assertShape(isRecordOf(settings, isSetting), 'settings must be made with @aepkit/config');
  assertShape(
    Object.keys(settings as object).every((key) => NAME.test(key)),
    'its setting keys must be lower-case letters, digits and dashes',
  );
  assertShape(isRecordOf(needs, isService), 'needs must be an object of services');
  assertShape(
    Array.isArray(provides) && provides.every(isService),
    'provides must be a list of services',
  );
  return value as unknown as Plugin;
}

/** Validates what `setup` returned. */
export function checkLifecycle(value: unknown): void {
  if (value === undefined) return;
  const steps = ['start', 'ready', 'describe', 'reload', 'stop', 'close'];
  const isLifecycle = isObject(value) && steps.every((step) => isOptionalFunction(value[step]));
  assertShape(
    isLifecycle,
    'setup must return nothing, or an object with functions such as start and close',
  );
}

/**
 * Checks that names and schemes are unique, and that each required service has one earlier
 * provider.
 */
export function checkComposition({
  role,
  name: server = role,
  store,
  plugins,
}: EndpointDefinition): void {
  checkSchemes(plugins);
  const names = new Set<string>();
  const builtInServices = [
    SETTINGS,
    SERVICE_WORKERS,
    ROUTE_REJECTIONS,
    FILE_RELOADS,
    ...(store.provides ?? []),
  ];
  const services = new Set(builtInServices.map(({ name }) => name));
  for (const { name, needs = {}, provides = [] } of plugins) {
    if (names.has(name)) {
      throw unusablePluginError(
        `two plugins have the name ${name}. Remove one of them from plugins`,
      );
    }
    names.add(name);

    const missing = Object.values(needs).find(
      (service) => service.isOptional !== true && !services.has(service.name),
    );
    if (missing !== undefined) {
      throw unusablePluginError(
        `the plugin ${name} needs the service ${missing.name}, which this ${server} lacks. List a plugin that provides it first, or remove ${name}`,
      );
    }
    for (const service of provides) {
      if (services.has(service.name)) {
        throw unusablePluginError(
          `the plugin ${name} provides the service ${service.name}, which already exists`,
        );
      }
      services.add(service.name);
    }
  }
}

function checkSchemes(plugins: readonly Plugin[]): void {
  const owners = new Map<string, string>();
  for (const { name, store } of plugins) {
    for (const scheme of store?.schemes ?? []) {
      const owner = owners.get(scheme) ?? name;
      if (owner !== name) {
        throw unusablePluginError(
          `the plugins ${owner} and ${name} both have a log for ${scheme}:// URLs. Remove ${name} from plugins`,
        );
      }
      owners.set(scheme, name);
    }
  }
}

function unusablePluginError(message: string): EndpointError {
  return new EndpointError('plugin-unusable', message);
}

function assertShape(condition: boolean, rule: string): void {
  if (!condition) throw new TypeError(rule);
}

function isOptionalFunction(value: unknown): boolean {
  return value === undefined || typeof value === 'function';
}

function isRecordOf(record: unknown, isValue: (value: unknown) => boolean): boolean {
  return isObject(record) && Object.values(record).every(isValue);
}

function isSetting(value: unknown): boolean {
  if (!isObject(value)) return false;
  const { help, parseText, isValid } = value as Properties;
  return (
    typeof help === 'string' && typeof parseText === 'function' && typeof isValid === 'function'
  );
}

function isLogProvider(value: unknown): boolean {
  if (!isObject(value)) return false;
  const { schemes, check, open } = value as Properties;
  const isScheme = (scheme: unknown): boolean => typeof scheme === 'string' && SCHEME.test(scheme);
  const hasSchemes = Array.isArray(schemes) && schemes.every(isScheme);
  return hasSchemes && typeof open === 'function' && isOptionalFunction(check);
}

function isService(value: unknown): boolean {
  return isObject(value) && typeof value.name === 'string';
}
