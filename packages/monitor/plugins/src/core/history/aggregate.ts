export function getOrCreate<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  create: () => Value,
): Value {
  let value = map.get(key);
  if (value === undefined) {
    value = create();
    map.set(key, value);
  }
  return value;
}

/** Returns the lower median, or null for no values. */
export function median(values: readonly number[]): number | null {
  return Float64Array.from(values).sort()[Math.floor((values.length - 1) / 2)] ?? null;
}
