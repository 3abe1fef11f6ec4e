/** Delivery failures are stored as text. These patterns mark those of a private address that is not allowed. */
const SETTING = 'TELLTALE_NOTIFIER_ALLOWED_NETWORKS';
const ALLOWABLE = /^(?<address>[\da-f.:]+), port (?<port>\d+), is in a private network: a global admin/;

export interface ServerAddress {
  readonly address: string;
  readonly port: number;
}

export const formatServerAddress = ({ address, port }: ServerAddress): string =>
  address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;

export const privateAddressFailure = (address: string): string =>
  `${address} is in a private network that ${SETTING} does not name: add it in .telltale/settings.env (Docker Compose: NOTIFY_NETWORKS; Kubernetes: docs/kubernetes.md#change-a-setting) and restart`;

export const isPrivateAddressFailure = (failure: string): boolean => failure.includes(SETTING);

export const allowableAddressFailure = ({ address, port }: ServerAddress): string =>
  `${address}, port ${port}, is in a private network: a global admin can allow this address under Notifications`;

/** The server that an admin can allow in the console to end this failure, if there is one. */
export function allowableAddressOf(failure: string): ServerAddress | undefined {
  const { address, port } = ALLOWABLE.exec(failure)?.groups ?? {};
  return address === undefined ? undefined : { address, port: Number(port) };
}
