/** Delivery failures are stored as text. This setting's name marks those of a private address that is not allowed. */
const SETTING = 'TELLTALE_NOTIFIER_ALLOWED_NETWORKS';

export const privateAddressFailure = (address: string): string =>
  `${address} is in a private network that ${SETTING} does not name: add it in .telltale/settings.env (Docker Compose: NOTIFY_NETWORKS) and restart`;

export const isPrivateAddressFailure = (failure: string): boolean => failure.includes(SETTING);
