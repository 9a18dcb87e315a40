// The step that pairs a phone.
import type { BrowserKeyInfo } from '@aepkit/api';
import { useState } from 'preact/hooks';
import { encode } from 'uqr';

import { api } from '../api.js';
import { CopyButton } from '../controls.js';
import { formatClock, formatTime, visible } from '../format.js';
import { minute, now } from '../live.js';
import { useAction, useLoad } from '../load.js';
import { Field } from './fields.js';
import { TestButton } from './notifications.js';
import { Step } from './steps.js';
import { loadSettings, saveSettings, useSetting } from './values.js';

/** While a phone is being paired, the list of phones loads this often, in milliseconds. */
const RELOAD_MS = 1000;
/** A port that SSH forwards has such an address. It is not for phones. */
const LOOPBACK = /^https?:\/\/(?:127\.[\d.]+|localhost|\[::1\])(?:[:/]|$)/;
/** Width of the empty border of a QR code, in modules. The standard asks for four. */
const QUIET_ZONE = 4;

interface Code {
  readonly address: string;
  readonly expiresAt: number;
  /** Ids of the phones that were there before the code. */
  readonly known: readonly string[];
}

/** Sets up an address that a phone reaches, shows the QR code, and lists phones. */
export function Phone() {
  const { urls, forwarded } = useAddresses();
  const [code, setCode] = useState<Code>();
  const { run, isBusy, alert } = useAction();
  const tailscale = useLoad('GET /api/tailscale', {}, { revision: urls.join() });
  const { phones, shownCode, pushIds, reload } = usePhones(urls, code);

  const hasUrl = urls.length > 0;
  const usesTailscale = hasUrl
    ? urls.includes(tailscale.data?.url ?? '')
    : tailscale.data?.installed === true;
  const pair = async (): Promise<void> => {
    if (usesTailscale) await api.call('PUT /api/tailscale').finally(loadSettings);
    const { browserKeys } = await api.call('GET /api/browser-keys');
    const created = await api.call('POST /api/browser-keys/phone-codes');
    setCode({ ...created, known: browserKeys.map(({ id }) => id) });
  };
  const turnOff = async (): Promise<void> => {
    setCode(undefined);
    await (usesTailscale
      ? api.call('DELETE /api/tailscale').finally(loadSettings)
      : saveSettings({ 'public-url': forwarded.length === 0 ? null : forwarded }));
  };

  return (
    <Step
      id="phone"
      title="Your phone"
      text="Get a notification, and answer from anywhere. A phone cannot change these settings."
    >
      <div class="box stack" aria-busy={isBusy}>
        {hasUrl ? (
          <p class="wrap apart">
            <span class="grow">
              Phones reach aepkit at <code>{visible(urls[0] ?? '')}</code>
            </span>
            <button class="text-btn" onClick={() => run(turnOff)}>
              Turn off<span class="sr-only"> the access for phones</span>
            </button>
          </p>
        ) : (
          tailscale.data && <NoAddress hasTailscale={tailscale.data.installed} />
        )}
        {shownCode && <PairingCode code={shownCode} />}
        {!shownCode && (hasUrl || usesTailscale) && (
          <button class="btn primary" disabled={isBusy} onClick={() => run(pair)}>
            {phones.length === 0 ? 'Pair a phone' : 'Pair another phone'}
          </button>
        )}
        {alert}
      </div>
      {!hasUrl && (
        <>
          <Field
            setting="public-url"
            label={
              tailscale.error === undefined
                ? 'Or the address of your tunnel'
                : 'The address of your tunnel'
            }
            placeholder="https://aep.example"
          />
          <p class="note">
            With an address, programs on this machine need a key, too. Connected agents have one.
          </p>
        </>
      )}
      {phones.map((phone) => (
        <PhoneRow
          key={phone.id}
          phone={phone}
          hasPush={pushIds.includes(phone.id)}
          onChange={reload}
        />
      ))}
    </Step>
  );
}

/** Returns the addresses in `public-url`: those for phones, and those of forwarded ports. */
function useAddresses() {
  const all = (useSetting('public-url')?.value ?? []) as readonly string[];
  const forwarded = all.filter((url) => LOOPBACK.test(url));
  const urls = all.filter((url) => !forwarded.includes(url));
  return { urls, forwarded };
}

/** Loads the phones at these addresses. `shownCode` is the code until it is used or expires. */
function usePhones(urls: readonly string[], code: Code | undefined) {
  // Loading continues after the scan, because the phone turns its notifications on a moment later.
  const isPairing = code !== undefined && now.value < code.expiresAt;
  const repetition = { revision: isPairing && now.value, pauseMs: RELOAD_MS };
  const browsers = useLoad('GET /api/browser-keys', {}, repetition);
  const push = useLoad('GET /api/push/browsers', {}, repetition);
  const phones = (browsers.data?.browserKeys ?? []).filter(({ origin }) =>
    urls.some((url) => new URL(url).origin === origin),
  );
  const showsCode = isPairing && phones.every(({ id }) => code.known.includes(id));
  const shownCode = showsCode ? code : undefined;
  return { phones, shownCode, pushIds: push.data?.ids ?? [], reload: browsers.reload };
}

function NoAddress({ hasTailscale }: { hasTailscale: boolean }) {
  if (hasTailscale) {
    return (
      <p>Tailscale will serve this page, only in your tailnet. Your phone needs Tailscale, too.</p>
    );
  }
  return (
    <p>
      Your phone needs an address with https. The easiest way is{' '}
      <a href="https://tailscale.com/download" target="_blank" rel="noreferrer">
        Tailscale
      </a>
      . Install it here and on your phone, and load this page again.
    </p>
  );
}

function PairingCode({ code: { address, expiresAt } }: { code: Code }) {
  const { data, size } = encode(address, { border: QUIET_ZONE });
  const modules = data.flatMap((row, y) =>
    row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : '')),
  );
  return (
    <div class="qr wrap">
      <svg viewBox={`0 0 ${size} ${size}`} role="img" aria-label="QR code for your phone">
        <path d={modules.join('')} />
      </svg>
      <div class="stack">
        <ol class="list numbered">
          <li>Scan the code with the camera of your phone.</li>
          <li>Tap Turn on, and allow notifications.</li>
        </ol>
        <p class="note">
          It works once, until {formatClock(expiresAt)}. Whoever scans it can read and answer your
          agents, so keep it private.
        </p>
        <CopyButton text={address} label="Copy the address" className="btn small" />
      </div>
    </div>
  );
}

interface PhoneRowProps {
  readonly phone: BrowserKeyInfo;
  readonly hasPush: boolean;
  readonly onChange: () => Promise<void>;
}

function PhoneRow({ phone: { id, name, createdAt }, hasPush, onChange }: PhoneRowProps) {
  const { run, alert } = useAction();
  const remove = (): void =>
    run(() => api.call('DELETE /api/browser-keys/{id}', { id }).then(onChange));
  return (
    <div class="device box wrap">
      <p class="grow wrap apart">
        <b>{visible(name)}</b>
        <span class="note">
          paired {formatTime(createdAt, minute.value)}, notifications {hasPush ? 'on' : 'off'}
        </span>
      </p>
      <button class="text-btn" onClick={remove}>
        Remove<span class="sr-only"> {visible(name)}</span>
      </button>
      {hasPush && <TestButton channel="push" title="your phones" />}
      {alert}
    </div>
  );
}
