// Renders the open launch dialog, and banners for agents that are starting or were interrupted.
import type { Launch } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';
import { useEffect } from 'preact/hooks';

import {
  type LaunchDialog,
  launchDialog,
  launchOptions,
  loadLaunchOptions,
  showLaunchDialog,
} from '../data/launch.js';
import { agentName, offlineReason } from '../data/live.js';
import { api } from '../data/source.js';
import { splitPath, visible } from '../lib/format.js';
import { currentUrl } from '../lib/route.js';
import { useAction } from '../ui/action.js';
import { Button } from '../ui/button.js';
import * as icons from '../ui/icons.js';
import { Banner, BannerAction } from '../ui/states.js';
import { ContinueDialog } from './continue.js';
import { EndDialog } from './end.js';
import { forgetLaunch, launches } from './launches.js';
import { NewSessionDialog } from './new-session.js';
import { ReopenDialog, ResumeDialog } from './resume.js';
import { LaunchReport } from './start-dialog.js';

export function Host() {
  const dialog = launchDialog.value;
  // The user may have enabled launching or installed tmux since the options were loaded.
  useEffect(() => void loadLaunchOptions(), [dialog]);
  const unsettled = [...launches.value.values()].filter(({ state }) => state !== 'started');
  return (
    <>
      {currentUrl.value.pathname === '/' && <InterruptedBanner />}
      {dialog ? (
        <OpenDialog dialog={dialog} />
      ) : (
        unsettled.map((launch) => <ProgressBanner key={launch.id} launch={launch} />)
      )}
    </>
  );
}

function OpenDialog({ dialog }: { dialog: LaunchDialog }) {
  if (dialog.kind === 'continue') return <ContinueDialog {...dialog} />;
  if (dialog.kind === 'resume') return <ResumeDialog {...dialog} />;
  if (dialog.kind === 'end') return <EndDialog {...dialog} />;
  return dialog.kind === 'new' ? <NewSessionDialog /> : <ReopenDialog />;
}

function ProgressBanner({ launch }: { launch: Launch }) {
  const label = `${agentName(launch.agent)} in ${visible(splitPath(launch.folder).base)}`;
  if (launch.state === 'starting') {
    return (
      <Banner icon={icons.play} isActive>
        Starting {label}…
      </Banner>
    );
  }
  const dismiss = <BannerAction label="Dismiss" onClick={() => forgetLaunch(launch.id)} />;
  return (
    <Banner icon={icons.warning} role="alert" action={dismiss}>
      <div class="report">
        <b>
          {launch.state === 'failed' ? `Couldn’t start ${label}` : `${label} hasn’t started yet`}
        </b>
        <LaunchReport launch={launch} />
      </div>
    </Banner>
  );
}

function InterruptedBanner() {
  const count = launchOptions.value?.interrupted.length ?? 0;
  const { run, alert } = useAction();
  if (count === 0) return null;

  const offline = { disabledReason: offlineReason() };
  const dismiss = () => api.call('DELETE /api/launch-options/interrupted').then(loadLaunchOptions);
  const actions = (
    <>
      <Button {...offline} onClick={() => showLaunchDialog({ kind: 'reopen' })}>
        Reopen…
      </Button>
      <Button
        {...offline}
        variant="ghost"
        icon={icons.x}
        label="Dismiss"
        onClick={() => run(dismiss)}
      />
    </>
  );
  return (
    <Banner icon={icons.refresh} action={actions}>
      A restart interrupted {formatCount(count, 'session')}.{alert}
    </Banner>
  );
}
