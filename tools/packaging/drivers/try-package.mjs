// Runs where a package is installed alone, on Node or in a page.

const MAX_VALUE_LENGTH = 500;

/** Returns the value of a constant as a string, and the kind of anything else. */
function describeValue(value) {
  if (typeof value === 'function') {
    return /^class\b/.test(Function.prototype.toString.call(value)) ? 'class' : 'function';
  }
  if (typeof value === 'bigint' || typeof value === 'number') return String(value);
  const json = JSON.stringify(value);
  return json === undefined || json.length > MAX_VALUE_LENGTH ? typeof value : json;
}

function describeExports(module) {
  const names = Object.keys(module).sort();
  return Object.fromEntries(names.map((name) => [name, describeValue(module[name])]));
}

/**
 * Imports all entries and the programs of the README, and runs the driver. Returns a `TrialResult`.
 */
export async function tryPackage(context, loaders) {
  const logged = [];
  console.log = (...values) => {
    logged.push(values);
  };

  const entries = {};
  for (const [name, load] of Object.entries(loaders.entries)) {
    entries[name] = describeExports(await load());
  }

  // The driver comes first, so that it can set variables that a program reads at its start.
  const driver = await loaders.driver?.();
  const programs = [];
  for (const load of loaders.programs) programs.push(await load());

  const result = await driver?.run?.({ programs, logged, ...context });
  return JSON.parse(JSON.stringify({ entries, logged, result, expected: driver?.expected }));
}
