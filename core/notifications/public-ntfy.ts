export const PUBLIC_NTFY_HOST = 'ntfy.sh';

/** Without a login, it accepts 250 messages a day from one IP address. Reminders must not use up what new alerts need. */
export const PUBLIC_NTFY_REMINDER_GAP_MIN = 30;
