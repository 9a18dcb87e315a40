// Names such as `key`, `pass` and `pin` often mean something harmless, so the value has to decide.
import { isWordyIdentifier, namesCredential } from './identifiers.js';
import { mayBeReference } from './placeholders.js';
import { decodeBase64, isSettingValue, looksSecret, MIN_LENGTH } from './values.js';

/** A call or an index in code: `getpass()`, `auth[0]`. */
const CODE = /^[\w.$]+[([]/;

/** Environment variables whose prefix disambiguates a vague name: `SESSION_KEY`, `TOTP_SEED`. */
const UNAMBIGUOUS_VARIABLE =
  /(?:SECRET|SESSION|OTP|MFA|2FA|WALLET|LOGIN|LICEN[CS]E|DEPLOY|CLIENT|SERVICE|AUTH|JWT)S?_[A-Z]+$|[A-Z]_(?:AUTH|SALT|PEPPER)$/;
/** Files with keys, certificates or settings. */
const KEY_FILE = /\.(?:pem|key|crt|cer|p12|pfx|jks|json|txt|ya?ml)$/;
/** Database keys, cache keys and other keys that aren't secret. */
const HARMLESS_KEY =
  /(?:foreign|primary|public|cache|sort|partition|object|dedupe|idempotency)[-_]?key$/i;
const NUMERIC_CODE = /^\d{4,12}$/;
/** A path, or a PowerShell cmdlet as in `$pw = Read-Host`. */
const PATH_OR_CMDLET = /^(?:[~.]{0,2}\/|[A-Z][a-zA-Z]+-[A-Z])/;
const PATH_OR_VARIABLE = /^(?:[~./\\$<{%]|[A-Za-z]:)/;
/** The seeds of one-time passwords are base32. */
const BASE32_SEED = /^[A-Z2-7]{16,}=*$/;
/** The last word of a name, as in `db_pass`, `DBPass` and `wifiPSK`. */
const LAST_WORD = /(?<![a-zA-Z])[a-z]+$|[A-Z][a-z]+$|(?<![A-Z])[A-Z]+$/;
const KEY_VARIABLE = /[A-Z0-9]_?KEY$/;

interface VagueValue {
  readonly name: string;
  readonly value: string;
  /** Whether the value is quoted or follows `=`. */
  readonly isAssigned: boolean;
}

/** Whether a value with a vague name is a secret. */
export function isVagueSecret(candidate: VagueValue): boolean {
  const { name, value } = candidate;
  const word = lastWord(name);
  if (word === undefined) return false;
  if (['pin', 'otp', 'totp'].includes(word) && NUMERIC_CODE.test(value)) return true;
  if (isSettingValue(value) || CODE.test(value)) return false;
  if (UNAMBIGUOUS_VARIABLE.test(name)) return !mayBeReference(value) && !KEY_FILE.test(value);
  return word === 'key' ? isSecretKey(candidate) : isSecretAfterWord(word, candidate);
}

/** Returns the last word of a name in lower case: `pass` for `DB_PASS`, but not for `compass`. */
function lastWord(name: string): string | undefined {
  return LAST_WORD.exec(name)?.[0].toLowerCase();
}

function isSecretKey({ name, value }: VagueValue): boolean {
  if (HARMLESS_KEY.test(name)) return false;
  if (KEY_VARIABLE.test(name)) return looksSecret(value, MIN_LENGTH.keyVariable);
  const isLookupKey = /[_./]/.test(value) && isWordyIdentifier(value) && !namesCredential(value);
  return looksSecret(value, MIN_LENGTH.commonName) && !isLookupKey && !value.includes('${');
}

function isSecretAfterWord(word: string, { value, isAssigned }: VagueValue): boolean {
  switch (word) {
    case 'pin':
      return false;
    case 'pass':
    case 'pw':
    case 'psk':
      return (isAssigned && !PATH_OR_CMDLET.test(value)) || looksSecret(value, MIN_LENGTH.password);
    case 'pwd':
      // `PWD` is also the shell's working directory.
      return !PATH_OR_VARIABLE.test(value) && (isAssigned || looksSecret(value, MIN_LENGTH.pwd));
    case 'auth':
      return isEncodedLogin(value) || looksSecret(value, MIN_LENGTH.commonName);
    default:
      return looksSecret(value, MIN_LENGTH.vagueName) || BASE32_SEED.test(value);
  }
}

/** Docker and npm store `name:password` in base64. */
function isEncodedLogin(value: string): boolean {
  const decoded = decodeBase64(value);
  return decoded !== undefined && /^[\x20-\x7e]+:/.test(decoded);
}
