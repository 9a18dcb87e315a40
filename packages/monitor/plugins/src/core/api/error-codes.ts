/**
 * The `error` of a monitor's error response, with its HTTP status. Routes that change settings also
 * answer 409 with the codes of `HookError` and `ConfigError`. `aep help CODE` prints these
 * explanations.
 *
 * - `invalid-parameter`, `invalid-filter`, `invalid-answer`, `invalid-body`, `invalid-setting`
 *   (400): the request isn't valid. `detail` says why.
 * - `unknown-frame` (400): a WebSocket message was neither a frame nor an Event. It gets no
 *   response, so only the Events view and `aep doctor` show this.
 * - `invalid-reply` (400): the reply is empty, too long, has control characters, or would be a
 *   command.
 * - `push-failed` (400): the push service isn't in `push-services`, or didn't accept the first
 *   notification.
 * - `invalid-code`, `invalid-signature`, `unknown-key` (403): a browser wasn't let in, signed an
 *   old nonce, or lost its key.
 * - `invalid-button` (403): this notification button was already used, or has expired. Answer on
 *   the page or in the terminal.
 * - `wrong-address` (403): the page was opened at an address that this monitor doesn't know. Add it
 *   to `public-url`.
 * - `proof-needed` (403): the token in the file `owner-token` can only read and send Events. Use
 *   the page, or `aep` outside a sandbox.
 * - `key-needed` (403): searching for words needs a key.
 * - `no-push` (403): this browser can't get Web Push, because it isn't one of the owner's phones,
 *   or its proxy hides itself.
 * - `not-owner` (403): only the owner and their paired devices can end or hand off a session. A
 *   token can't.
 * - `not-proven` (403): a hook command doesn't know this monitor's key. Set `AEP_TOKEN` where the
 *   agent runs.
 * - `unknown-agent`, `unknown-session`, `unknown-call`, `unknown-edit`, `unknown-event`,
 *   `unknown-item`, `unknown-turn`, `unknown-request`, `unknown-sender` (404): there is no such
 *   thing.
 * - `method-not-allowed` (405): this path needs another HTTP method. The `Allow` header names it.
 * - `push-instead-of-request` (405): a weida push was dropped. Send Events to `/events` as
 *   requests.
 * - `not-acceptable` (406): this path can't answer in the format that the `Accept` header asks for.
 * - `settled` (409): the request was already answered, or has ended. Once the history knows who was
 *   first, `first` in the response has the `outcome`, `decision`, `by`, `via` and `at`.
 * - `not-accepted` (409): the agent didn't accept the answer. `outcome` says why, and `first` says
 *   who answered first.
 * - `not-shown` (409): part of the call is hidden. Deny it, or allow it in the agent's terminal.
 * - `ambiguous` (409): two programs sent this request, so one copy may be forged. Answer in the
 *   agent's terminal.
 * - `session-taken` (409): the session belongs to another sender. Use the token that started it, or
 *   move it with `aep access move`.
 * - `events-missing` (409): an uplink has to go back to the offset that `GET /api/uplinks/{id}`
 *   returns.
 * - `no-limit` (409): there is no limit to delete by. Set `keep-days` or `keep-mb`.
 * - `limits-changed` (409): `keep-days` or `keep-mb` isn't what the request expected, so nothing
 *   was deleted.
 * - `import-running` (409): another import is running. Wait for it to end, or stop it.
 * - `setting-fixed` (409): one of the monitor's flags or variables decides this setting.
 * - `setting-not-applied` (409): the settings file is invalid or can't be written, or a plugin
 *   can't use the new value.
 * - `no-public-url` (409): a phone can't reach the monitor. Run `aep access pair --phone`, or set
 *   `public-url`.
 * - `no-tailscale`, `tailscale-failed` (409): Tailscale isn't installed, or can't serve the
 *   monitor. `detail` says what to do.
 * - `no-service` (409): this monitor can't start at login. `detail` says why.
 * - `cannot-end` (409): aepkit can't end this agent, or it hasn't reacted. Quit it in its terminal.
 * - `no-terminal` (409): the agent isn't in tmux, Zellij or kitty right now. Use its resume
 *   command.
 * - `changed` (409): the session or its latest reply has changed since you saw it. Nothing was sent
 *   or taken back.
 * - `replies-off`, `unsupported`, `elsewhere`, `no-way` (409): this session doesn't take a reply
 *   from here. `detail` says why.
 * - `ended`, `asks-you`, `sending`, `draft`, `no-input`, `background`, `suspended`, `interrupted`
 *   (409): the session doesn't take a reply right now. `detail` says why.
 * - `no-hook-command` (409): the monitor runs as a library, and has no hooks to install.
 * - `not-held` (412): this hook call can't wait for an answer. Answer in the agent's terminal.
 * - `unsupported-content-encoding` (415): the monitor doesn't know this compression. Send the body
 *   without it.
 * - `upgrade-required` (426): this path needs a WebSocket.
 * - `rate-limited` (429): this token is sending too fast. Wait as long as the `Retry-After` header
 *   says.
 * - `internal-error` (500): the monitor ran into an error. Its log says why.
 * - `catching-up` (503): the history is still catching up after an import or an upgrade. Try again
 *   in a moment.
 * - `not-ready` (503): the monitor accepts no Events right now, for example because its disk is
 *   full. Run `aep doctor`.
 */
export type ApiErrorCode =
  | 'invalid-parameter'
  | 'invalid-filter'
  | 'invalid-answer'
  | 'invalid-body'
  | 'invalid-setting'
  | 'unknown-frame'
  | 'invalid-reply'
  | 'push-failed'
  | 'invalid-code'
  | 'invalid-signature'
  | 'unknown-key'
  | 'invalid-button'
  | 'wrong-address'
  | 'proof-needed'
  | 'key-needed'
  | 'no-push'
  | 'not-owner'
  | 'not-proven'
  | 'unknown-agent'
  | 'unknown-session'
  | 'unknown-call'
  | 'unknown-edit'
  | 'unknown-event'
  | 'unknown-item'
  | 'unknown-turn'
  | 'unknown-request'
  | 'unknown-sender'
  | 'method-not-allowed'
  | 'push-instead-of-request'
  | 'not-acceptable'
  | 'settled'
  | 'not-accepted'
  | 'not-shown'
  | 'ambiguous'
  | 'session-taken'
  | 'events-missing'
  | 'no-limit'
  | 'limits-changed'
  | 'import-running'
  | 'setting-fixed'
  | 'setting-not-applied'
  | 'no-public-url'
  | 'no-tailscale'
  | 'tailscale-failed'
  | 'no-service'
  | 'cannot-end'
  | 'no-terminal'
  | 'changed'
  | 'replies-off'
  | 'unsupported'
  | 'elsewhere'
  | 'no-way'
  | 'ended'
  | 'asks-you'
  | 'sending'
  | 'draft'
  | 'no-input'
  | 'background'
  | 'suspended'
  | 'interrupted'
  | 'no-hook-command'
  | 'not-held'
  | 'unsupported-content-encoding'
  | 'upgrade-required'
  | 'rate-limited'
  | 'internal-error'
  | 'catching-up'
  | 'not-ready';
