import { Limits } from '../../shell/limits.js';
import { Dialog } from '../../ui/dialog.js';

export function LimitsSheet({ onClose }: { onClose: () => void }) {
  return (
    <Dialog title="Usage limits" onClose={onClose}>
      <Limits />
    </Dialog>
  );
}
