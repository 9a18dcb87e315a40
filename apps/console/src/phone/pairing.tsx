// The view of a browser that has no key yet.
import { useState } from 'preact/hooks';

import { aep } from '../aep-command.js';
import { isCodeWaiting } from '../browser-key.js';
import { CopyButton, withValues } from '../controls.js';

/** Says how this browser gets a key. */
export function Pairing() {
  return <main class="pairing stack">{isCodeWaiting ? <InstallFirst /> : <EnterCode />}</main>;
}

/** The page loads again with this fragment, and trades the code for a key. */
function tradeHere(code: string): void {
  location.hash = `code=${code}&here`;
}

function findCode(address: string): string | undefined {
  return /#code=([\w-]+)/.exec(address)?.[1];
}

function InstallFirst() {
  return (
    <>
      <h1 class="large">Add aepkit to your Home Screen</h1>
      <p>An iPhone shows notifications only for apps there.</p>
      <ol class="box stack numbered">
        <li>
          <CopyButton text={location.href} label="Copy this address" className="btn primary" />
        </li>
        <li>Tap Share, then Add to Home Screen.</li>
        <li>Open aepkit there. If it asks for the address, paste it.</li>
      </ol>
      <p>
        <button class="text-btn" onClick={() => tradeHere(findCode(location.href) ?? '')}>
          Continue here, without notifications
        </button>
      </p>
    </>
  );
}

function EnterCode() {
  const [isWrong, setWrong] = useState(false);
  const submit = withValues((values) => {
    const code = findCode(values.get('address') as string);
    setWrong(code === undefined);
    if (code !== undefined) tradeHere(code);
  });
  return (
    <>
      <p>
        This browser needs a key. Open the address that <code>{aep.value} access pair</code> prints.
      </p>
      <p>For a phone, open Settings on your computer, and scan the code there.</p>
      <form class="line" onSubmit={submit}>
        <input
          class="field grow"
          name="address"
          autocomplete="off"
          aria-label="Address with a code"
          placeholder="Or paste the address"
        />
        <button class="btn">Open</button>
      </form>
      {isWrong && (
        <p class="note fail" role="alert">
          This address has no code. Copy all of it.
        </p>
      )}
    </>
  );
}
