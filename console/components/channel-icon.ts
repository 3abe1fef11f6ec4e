import type { IconName } from './icon.tsx';

const ICONS = { email: 'mail', webhook: 'hook', push: 'push' } as const satisfies Record<string, IconName>;

/** For deliveries and drills, where every other channel type counts as `webhook`. */
export const channelIcon = (kind: keyof typeof ICONS): IconName => ICONS[kind];
