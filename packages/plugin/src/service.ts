/**
 * Names a value that one plugin provides to others. Services are compared by name, so a plugin with
 * its own copy of a package still finds them.
 */
export interface Service<T = unknown> {
  readonly name: string;
  /** Whether a plugin that needs this service can start without it. */
  readonly isOptional?: true;
  /** A phantom field that carries the value's type. */
  readonly type?: () => T;
}

/** The services a plugin needs, keyed by the names that `setup` receives them under. */
export type Needs = Readonly<Record<string, Service>>;

/** The values of {@link Needs}. */
export type Services<N extends Needs> = {
  readonly [Name in keyof N]: N[Name] extends Service<infer T> ? T : never;
};

/**
 * Creates a {@link Service}. Prefix the name with your package's name to keep it unique.
 * @example
 * ```ts
 * export const COUNTER = defineService<{ add(): void }>('aep-counter');
 * ```
 */
export function defineService<T>(name: string): Service<T> {
  return { name };
}

/** Returns a service whose value is `undefined` if no earlier plugin provides it. */
export function optional<T>({ name }: Service<T>): Service<T | undefined> {
  return { name, isOptional: true };
}
