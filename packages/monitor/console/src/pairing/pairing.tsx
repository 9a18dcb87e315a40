import './pairing.css';

import { useState } from 'preact/hooks';

import { aep } from '../data/aep-command.js';
import { isPairingDeferred, pairingError } from '../data/browser-key.js';
import { Logo } from '../shell/logo.js';
import { usePageTitle } from '../shell/page.js';
import { TryDemo } from '../shell/try-demo.js';
import { withValues } from '../ui/action.js';
import { Button, CopyButton } from '../ui/button.js';

/** Tells an unpaired browser how to pair. It's not lazy, since a refused phone can't load it. */
export function Pairing() {
  usePageTitle('');
  return (
    <main class="pairing">
      <Logo />
      {isPairingDeferred ? <InstallFirst /> : <EnterCode />}
    </main>
  );
}

/** Setting this fragment reloads the page, which then exchanges the code for a browser key. */
function redeemHere(code: string): void {
  location.hash = `code=${code}&here`;
}

function parsePairingCode(address: string): string | undefined {
  return /#code=([\w-]+)/.exec(address)?.[1];
}

function InstallFirst() {
  return (
    <>
      <h1>Add aepkit to your Home Screen</h1>
      <p>On an iPhone, only Home Screen apps can send notifications.</p>
      <ol class="stack">
        <li>
          <CopyButton text={location.href} variant="primary">
            Copy this link
          </CopyButton>
        </li>
        <li>Tap Share, then Add to Home Screen.</li>
        <li>Open aepkit there. If it asks for the link, paste it.</li>
      </ol>
      <p>
        <Button variant="ghost" onClick={() => redeemHere(parsePairingCode(location.href) ?? '')}>
          Continue here, without notifications
        </Button>
      </p>
    </>
  );
}

function EnterCode() {
  const [isInvalid, setInvalid] = useState(false);
  const submit = withValues((values) => {
    const code = parsePairingCode(values.get('address') as string);
    setInvalid(code === undefined);
    if (code !== undefined) redeemHere(code);
  });
  const error = isInvalid
    ? 'That link has no code. Copy the whole link and try again.'
    : pairingError.value;
  return (
    <>
      <h1>Pair this browser</h1>
      <p>
        Run <code>{aep.value} access pair</code> and open the link that it prints.
      </p>
      <p>For a phone, scan the code under Settings › Devices on your computer.</p>
      <form class="inline" onSubmit={submit}>
        <input
          class="field"
          name="address"
          autocomplete="off"
          aria-label="Pairing link"
          placeholder="Or paste the link"
        />
        <Button type="submit">Pair</Button>
      </form>
      {error && (
        <p class="bad" role="alert">
          {error}
        </p>
      )}
      <p>
        <TryDemo />
      </p>
    </>
  );
}
