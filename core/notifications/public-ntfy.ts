export const PUBLIC_NTFY_HOST = 'ntfy.sh';

/** `daily` counts messages from one IP address, also with a free account. `reminderGapMin` applies while the quota is unknown. */
export const PUBLIC_NTFY_LIMITS = { daily: 250, reminderGapMin: 30 } as const;
