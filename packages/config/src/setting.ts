interface SettingBase {
  /** One or two sentences for people. */
  readonly help: string;
  /** Environment variable. */
  readonly env: string;
  /** Default: true. A secret has no flag, because other users can see command lines. Neither has a setting that is for later runs. */
  readonly flag?: false;
  /** Default as people read it, if it depends on the machine. */
  readonly defaultText?: string;
}

/** A whole number from `min` to `max`. */
export interface IntegerSetting extends SettingBase {
  readonly type: 'integer';
  readonly default: number;
  readonly min: number;
  readonly max: number;
  readonly unit?: string;
}

/** A string that is not empty. */
export interface StringSetting extends SettingBase {
  readonly type: 'string';
  readonly default: string | undefined;
  /** Whether its value is never shown. */
  readonly secret?: true;
}

/** True or false. */
export interface BooleanSetting extends SettingBase {
  readonly type: 'boolean';
  readonly default: boolean;
}

/** One of several words. */
export interface ChoiceSetting<T extends string = string> extends SettingBase {
  readonly type: 'choice';
  readonly default: T;
  readonly values: readonly T[];
}

/** Several strings. In a flag or a variable, commas separate them. */
export interface ListSetting extends SettingBase {
  readonly type: 'list';
  readonly default: readonly string[];
}

/** One row of the table of settings. */
export type Setting = IntegerSetting | StringSetting | BooleanSetting | ChoiceSetting | ListSetting;

/** Rows by key. The key is the name in the file and of the flag. */
export type Settings = Readonly<Record<string, Setting>>;

interface ValueTypes<S extends Setting> {
  integer: number;
  boolean: boolean;
  list: readonly string[];
  choice: S extends ChoiceSetting<infer T> ? T : never;
  string: S['default'] extends string ? string : string | undefined;
}

/** Values of settings, by key. */
export type Values<T extends Settings> = { readonly [K in keyof T]: ValueTypes<T[K]>[T[K]['type']] };

/** Rules for the values of a setting. */
export interface ValueRules {
  /** Name of the value in a usage text. */
  readonly placeholder: string;
  /** End of the sentence "… must be". */
  readonly expected: string;
  /** Reads the string of a flag or a variable. */
  readonly parseText: (text: string) => unknown;
  readonly isValid: (value: unknown) => boolean;
}

const SWITCHES: Readonly<Record<string, boolean>> = { true: true, 1: true, yes: true, on: true, false: false, 0: false, no: false, off: false };

const isText = (value: unknown): boolean => typeof value === 'string' && value !== '' && !value.includes('\0');
const parseList = (text: string): string[] => text.split(',').map((item) => item.trim());

/** Returns the rules for the type of a setting. */
export function rulesOf(setting: Setting): ValueRules {
  switch (setting.type) {
    case 'integer':
      return {
        placeholder: 'n',
        expected: `a whole number from ${setting.min} to ${setting.max}`,
        parseText: (text) => (/^\d{1,16}$/.test(text) ? Number(text) : text),
        isValid: (value) => Number.isSafeInteger(value) && Number(value) >= setting.min && Number(value) <= setting.max,
      };
    case 'boolean':
      return { placeholder: 'true|false', expected: 'true or false', parseText: (text) => SWITCHES[text], isValid: (value) => typeof value === 'boolean' };
    case 'choice':
      return { placeholder: setting.values.join('|'), expected: `one of ${setting.values.join(', ')}`, parseText: String, isValid: (value) => setting.values.includes(value as string) };
    case 'list':
      return { placeholder: 'a,b', expected: 'a list of strings that are not empty', parseText: parseList, isValid: (value) => Array.isArray(value) && value.every(isText) };
    case 'string':
      return { placeholder: 'text', expected: 'a string that is not empty', parseText: String, isValid: isText };
  }
}
