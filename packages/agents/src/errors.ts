/** Why hooks cannot be installed, checked or removed. The README explains each code. */
export type HookErrorCode = 'unsupported' | 'invalid-settings' | 'unreadable' | 'unwritable' | 'changed';

/** Hooks cannot be installed, checked or removed. The settings file is unchanged. */
export class HookError extends Error {
  override readonly name = 'HookError';
  readonly code: HookErrorCode;

  constructor(code: HookErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
