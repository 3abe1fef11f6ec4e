import { signal } from '@preact/signals';
import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import type { AddedGateway } from '../../../contracts/api/gateways.ts';
import { callApi } from '../../api/api.ts';
import { findFeedGateway, nextFeedGatewayId } from './feed-gateway.ts';

/** The API returns a token only once. It is kept in memory, never in the link or the browser's storage. */
export const issuedToken = signal<AddedGateway | undefined>(undefined);

/** Adds the gateway, or replaces the token of a pending one. */
export async function issueToken(id: string): Promise<void> {
  issuedToken.value = await callApi(gatewaysApi.add, { body: { id } });
}

/** Adds a gateway for the plan unless there is one. An earlier command keeps working. */
export async function prepareFeedGateway(): Promise<void> {
  const { items } = await callApi(gatewaysApi.list);
  if (findFeedGateway(items) === undefined) await issueToken(nextFeedGatewayId(items));
}
