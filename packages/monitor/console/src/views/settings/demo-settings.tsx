// The demo has no monitor to configure, so it only offers the browser preferences.
import './settings.css';

import { PageHeader } from '../../shell/page.js';
import { Empty } from '../../ui/states.js';
import { Appearance } from './general.js';

export function Settings() {
  return (
    <div class="settings">
      <PageHeader title="Settings" />
      <div class="scroll">
        <Appearance />
        <Empty title="The other settings aren’t part of the demo">
          They connect your agents and your phone, set guardrails, and choose what’s saved.
        </Empty>
      </div>
    </div>
  );
}
