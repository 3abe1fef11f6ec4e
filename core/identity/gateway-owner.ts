const PREFIX = 'gateway:';

/** The owner of all devices of an untrusted gateway, which makes them one vote. The database enforces it. */
export const gatewayOwner = (gateway: string): string => `${PREFIX}${gateway}`;

/** Returns the id of the untrusted gateway that an owner stands for. */
export const gatewayOfOwner = (owner: string | null): string | undefined =>
  owner?.startsWith(PREFIX) === true ? owner.slice(PREFIX.length) : undefined;
