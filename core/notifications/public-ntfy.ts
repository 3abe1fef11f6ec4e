export const PUBLIC_NTFY_HOST = 'ntfy.sh';

/** Messages that it accepts from one IP address in a day, also with a free account. */
export const PUBLIC_NTFY_DAILY_LIMIT = 250;

/** The shortest gap between a channel's reminders while the remaining quota cannot be read. */
export const PUBLIC_NTFY_REMINDER_GAP_MIN = 30;
