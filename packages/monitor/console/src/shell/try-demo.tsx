import { LinkButton } from '../ui/button.js';

export function TryDemo({ variant }: { variant?: 'primary' | 'ghost' }) {
  return (
    <LinkButton variant={variant} href="demo/" target="_self">
      Try the demo
    </LinkButton>
  );
}
