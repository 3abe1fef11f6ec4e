import { isIPv4 } from 'node:net';
import { networkAccessApi } from '../../../contracts/api/endpoints/network-access.ts';
import type { NetworkAccess } from '../../../contracts/api/network-access.ts';
import type { Actor } from '../../../control/actor.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import {
  allowAddress,
  loadAllowedAddresses,
  withdrawAddress,
} from '../../../control/system/network-access/allowed-addresses.ts';
import { setLanHost } from '../../../control/system/network-access/lan-access.ts';
import { successResult } from '../../../core/result.ts';
import { parseIpAddress } from '../../../platform/http/client-address.ts';
import { readSupervisor, RESTART_SIGNAL } from '../../../platform/lifecycle/supervisor.ts';
import { listOwnAddresses } from '../../../platform/sending/web/allowed-addresses.ts';
import { isNonLoopbackUrl } from '../access/host-origin-guard.ts';
import type { ApiConfig } from '../config.ts';
import type { OperationRouter } from '../http/operation.ts';
import { mapOutcome } from '../http/outcomes.ts';

const ownIPv4AddressesIn = (range: string): string[] =>
  listOwnAddresses().filter((address) => isIPv4(address) && parseIpAddress(address)?.range() === range);

export function addNetworkAccessRoutes(operations: OperationRouter, stores: DatabaseStore, config: ApiConfig): void {
  const supervisor = readSupervisor();
  const networks = (): string[] => config.TELLTALE_NOTIFIER_ALLOWED_NETWORKS.map((network) => network.join('/'));
  const describe = async (): Promise<NetworkAccess> => ({
    is_supervised: supervisor !== undefined,
    started_at: new Date(performance.timeOrigin).toISOString(),
    url: (isNonLoopbackUrl(config.TELLTALE_API_PUBLIC_URL) && config.TELLTALE_API_PUBLIC_URL) || null,
    lan_host: supervisor?.lanHost ?? null,
    lan_override: supervisor?.lanOverride ?? null,
    lan_addresses: [...ownIPv4AddressesIn('private'), ...ownIPv4AddressesIn('carrierGradeNat')],
    has_public_address: ownIPv4AddressesIn('unicast').length > 0,
    allowed_networks: networks(),
    allowed_addresses: await loadAllowedAddresses(stores.database),
  });
  const changeLan = (actor: Actor, host: string | null) =>
    mapOutcome(setLanHost(stores, actor, host, supervisor), (hasChanged) => {
      // The API answers the requests that it has begun before it stops.
      if (hasChanged && supervisor) process.kill(supervisor.pid, RESTART_SIGNAL);
      return null;
    });

  operations.bind(networkAccessApi, {
    get: async () => successResult(await describe()),
    openLan: ({ actor, body }) => changeLan(actor, body.host),
    closeLan: ({ actor }) => changeLan(actor, null),
    allow: ({ actor, body }) => allowAddress(stores, actor, body, { supervisor, networks: networks() }),
    withdraw: ({ actor, params }) => withdrawAddress(stores, actor, params),
  });
}
