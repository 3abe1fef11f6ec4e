import { z } from 'zod';
import { timestampSchema } from './common.ts';

export const ALL_INTERFACES = '0.0.0.0';
const HOST_NAME = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/;
const LOOPBACK_HOST = /^(127(\.\d+){3}|(.+\.)?localhost)$/;

export const lanHostSchema = z
  .string()
  .toLowerCase()
  .refine(
    (host) =>
      HOST_NAME.test(host) &&
      URL.parse(`http://${host}`)?.hostname === host &&
      !['true', 'false', ALL_INTERFACES].includes(host),
    "must be this machine's name or IPv4 address on the LAN, without scheme or port, such as 192.168.1.20",
  );

export const openLanSchema = z.strictObject({
  host: lanHostSchema
    .max(253)
    .refine((host) => !LOOPBACK_HOST.test(host), 'works only on this machine: enter its address on the LAN'),
});

export const serverAddressSchema = z.strictObject({
  address: z.union([z.ipv4(), z.ipv6()], 'must be an IP address, such as 192.168.1.30'),
  port: z.coerce.number<number | string>().int().min(1).max(65_535),
});

export const networkAccessSchema = z.object({
  /** False unless `telltale start` runs the installation. Only then can access be opened here. */
  is_supervised: z.boolean(),
  /** When this process of the API started, by which a client sees that a restart is over. */
  started_at: timestampSchema,
  /** The console's address for other devices; null if only this machine can connect. */
  url: z.string().nullable(),
  /** The name or address under which LAN access is open. */
  lan_host: z.string().nullable(),
  /** The setting that decides on LAN access, if it cannot be changed here. */
  lan_override: z.string().nullable(),
  /** This machine's private IPv4 addresses. */
  lan_addresses: z.array(z.string()),
  /** True if this machine also has a public IPv4 address, at which LAN access would be open too. */
  has_public_address: z.boolean(),
  /** `TELLTALE_NOTIFIER_ALLOWED_NETWORKS`. While it is set, no address can be added here. */
  allowed_networks: z.array(z.string()),
  allowed_addresses: z.array(z.object({ address: z.string(), port: z.int() })),
});
export type NetworkAccess = z.infer<typeof networkAccessSchema>;
