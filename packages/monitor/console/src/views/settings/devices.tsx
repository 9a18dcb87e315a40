// Pairs phones, and lists the browsers that can read and answer.
import type { BrowserKeyInfo } from '@aepkit/model/api';
import { useState } from 'preact/hooks';
import { encode } from 'uqr';

import { aep } from '../../data/aep-command.js';
import { minute, now, offlineReason } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { api } from '../../data/source.js';
import { formatAgo, formatClock, formatDate, formatList, visible } from '../../lib/format.js';
import { useAction } from '../../ui/action.js';
import { Button, CopyButton } from '../../ui/button.js';
import { Failure } from '../../ui/states.js';
import { sendTest } from './notifications.js';
import { Card, disabledProps, Row, SettingField, useSaving } from './rows.js';
import { findSetting, loadSettings, saveSettings } from './values.js';

/** The poll interval for the browser list while a phone is being paired. */
const RELOAD_MS = 1000;
/** Matches loopback URLs, such as a port forwarded over SSH, which phones can't reach. */
const LOOPBACK = /^https?:\/\/(?:127\.[\d.]+|localhost|\[::1\])(?:[:/]|$)/;
/** The QR code's margin in modules, as the standard requires. */
const QUIET_ZONE = 4;

interface Code {
  readonly address: string;
  readonly expiresAt: number;
  /** When the latest browser was paired, as of the code's creation. */
  readonly lastPairedAt: number;
  readonly isUsed?: true;
}

export function Devices() {
  const [code, setCode] = useState<Code>();
  // Keep polling after the scan, since the phone enables notifications a moment later.
  const isPairing = code !== undefined && now.value < code.expiresAt;
  // Removing an address unpairs its browsers.
  const revision = `${isPairing && now.value} ${readAddresses().urls.join()}`;
  const refresh = { revision, throttleMs: RELOAD_MS };
  const browsers = useLoad('GET /api/browser-keys', {}, refresh);
  const pushIds = useLoad('GET /api/push/browsers', {}, refresh).data?.ids ?? [];
  const browserKeys = browsers.data?.browserKeys ?? [];
  // Remember the use, since the phone may be removed again.
  if (isPairing && !code.isUsed && findLastPairing(browserKeys) > code.lastPairedAt) {
    setCode({ ...code, isUsed: true });
  }
  return (
    <>
      <Card title="Your phone">
        <PhoneAccess onCode={setCode} />
        {isPairing && !code.isUsed && <PairingCode code={code} />}
      </Card>
      <Card title="Paired browsers">
        <Failure what="browsers" {...browsers} />
        {browserKeys.map((browser) => (
          <Browser
            key={browser.id}
            browser={browser}
            isCurrent={browser.id === browsers.data?.current}
            hasPush={pushIds.includes(browser.id)}
            onChange={browsers.reload}
          />
        ))}
      </Card>
    </>
  );
}

function findLastPairing(browserKeys: readonly BrowserKeyInfo[]): number {
  return Math.max(0, ...browserKeys.map(({ createdAt }) => createdAt));
}

function readAddresses() {
  const publicUrls = (findSetting('public-url')?.value ?? []) as readonly string[];
  const loopbackUrls = publicUrls.filter((url) => LOOPBACK.test(url));
  return { urls: publicUrls.filter((url) => !loopbackUrls.includes(url)), loopbackUrls };
}

function PhoneAccess({ onCode }: { onCode: (code: Code | undefined) => void }) {
  const { urls, loopbackUrls } = readAddresses();
  const [url] = urls;
  const tailscale = useLoad('GET /api/tailscale', {}, { revision: urls.join() }).data;
  const usesTailscale =
    url === undefined ? tailscale?.installed === true : urls.includes(tailscale?.url ?? '');
  const { run, isBusy, alert } = useAction();
  const saving = useSaving();

  const pair = async (): Promise<void> => {
    if (usesTailscale) await api.call('PUT /api/tailscale').finally(() => loadSettings());
    const { browserKeys } = await api.call('GET /api/browser-keys');
    const code = await api.call('POST /api/browser-keys/phone-codes');
    onCode({ ...code, lastPairedAt: findLastPairing(browserKeys) });
  };
  const turnOff = async (): Promise<void> => {
    onCode(undefined);
    if (usesTailscale) await api.call('DELETE /api/tailscale').finally(() => loadSettings());
    if (urls.every((each) => each === tailscale?.url)) return;
    await saveSettings({ 'public-url': loopbackUrls.length === 0 ? null : loopbackUrls });
  };
  const addresses = visible(formatList(urls));
  const text = `Every phone and browser at ${addresses} is signed out, and has to be paired again.`;
  const ask = (): void => saving.confirm('Turn off', text, turnOff);
  const canPair = url !== undefined || usesTailscale;
  const pairButton = () =>
    canPair && (
      <Button
        variant="primary"
        disabled={isBusy}
        disabledReason={offlineReason()}
        onClick={() => run(pair)}
      >
        Pair a phone
      </Button>
    );
  return (
    <>
      <Row
        label="Answer from anywhere"
        saving={{ ...saving, isBusy, alert, message: undefined, dialog: undefined }}
        control={pairButton}
      >
        {url !== undefined && 'A paired phone can read and answer, but can’t change settings.'}
        {url === undefined &&
          usesTailscale &&
          'Tailscale will serve this page inside your tailnet. Your phone needs Tailscale too.'}
        {!canPair && tailscale === undefined && 'Your phone needs an HTTPS address.'}
        {!canPair && tailscale !== undefined && (
          <>
            Your phone needs an HTTPS address. The easiest way is to install{' '}
            <a
              class="address"
              href="https://tailscale.com/download"
              target="_blank"
              rel="noreferrer"
            >
              Tailscale
            </a>{' '}
            here and on your phone, then reload this page.
          </>
        )}
      </Row>
      {url === undefined ? (
        <SettingField
          setting="public-url"
          label="Your own tunnel"
          placeholder="https://aep.example"
        >
          With an address, programs on this machine need a key too. Connected agents have one.
        </SettingField>
      ) : (
        <Row
          label="Phone access"
          saving={saving}
          control={() => (
            <Button disabledReason={offlineReason()} onClick={ask}>
              Turn off…
            </Button>
          )}
        >
          Phones reach aepkit at <code>{addresses}</code>
        </Row>
      )}
    </>
  );
}

function PairingCode({ code: { address, expiresAt } }: { code: Code }) {
  const { data, size } = encode(address, { border: QUIET_ZONE });
  const modules = data.flatMap((row, y) =>
    row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : '')),
  );
  return (
    <div class="setting pairing-code">
      <svg viewBox={`0 0 ${size} ${size}`} role="img" aria-label="QR code for your phone">
        <path d={modules.join('')} />
      </svg>
      <div class="stack">
        <p>Scan this with your phone’s camera, then tap Turn on to allow notifications.</p>
        <p class="dim">
          It works once, until {formatClock(expiresAt)}. Anyone who scans it can read and answer
          your agents, so keep it private.
        </p>
        <CopyButton variant="secondary" text={address}>
          Copy link
        </CopyButton>
      </div>
    </div>
  );
}

interface BrowserProps {
  readonly browser: BrowserKeyInfo;
  readonly isCurrent: boolean;
  readonly hasPush: boolean;
  readonly onChange: () => Promise<void>;
}

function Browser({ browser, isCurrent, hasPush, onChange }: BrowserProps) {
  const { id, name, origin, createdAt, usedAt } = browser;
  const saving = useSaving();
  const revoke = () => api.call('DELETE /api/browser-keys/{id}', { id }).then(onChange);
  const text = `This signs you out. To pair this browser again, run ${aep.value} open.`;
  const remove = () => (isCurrent ? saving.confirm('Remove', text, revoke) : saving.save(revoke));
  const control = () => (
    <fieldset class="inline" {...disabledProps(offlineReason())}>
      <Button variant="ghost" label={`Remove ${visible(name)}`} onClick={remove}>
        Remove
      </Button>
      {hasPush && (
        <Button onClick={() => saving.save(() => sendTest('push'), 'Test sent')}>
          Send a test
        </Button>
      )}
    </fieldset>
  );
  return (
    <Row label={visible(name)} saving={saving} control={control}>
      {isCurrent && <b>This browser · </b>}
      {visible(origin)} · paired {formatDate(createdAt, minute.value)} · signed in{' '}
      {formatAgo(usedAt, minute.value)}
      {hasPush && ' · notifications on'}
    </Row>
  );
}
