// An app's users only read an error's message if its sender chose it for them.

/** The extension attribute that says so, with the value `true`. */
export const DESCRIBED = 'described';
/** What they read instead. */
export const HIDDEN_MESSAGE = 'An error occurred.';
