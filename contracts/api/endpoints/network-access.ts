import { declareEndpoints } from '../endpoint.ts';
import { networkAccessSchema, openLanSchema, serverAddressSchema } from '../network-access.ts';

const { admin } = declareEndpoints('Platform', 'global');

export const networkAccessApi = {
  get: admin('GET /v1/network-access', 'Get the state of LAN access, and the allowed private servers', {
    reply: networkAccessSchema,
  }),
  openLan: admin('PUT /v1/network-access/lan', 'Open LAN access; `telltale start` then restarts the services', {
    body: openLanSchema,
  }),
  closeLan: admin('DELETE /v1/network-access/lan', 'Close LAN access; `telltale start` then restarts the services', {}),
  allow: admin('POST /v1/network-access/addresses', 'Let channels reach one port of a private address', {
    body: serverAddressSchema,
  }),
  withdraw: admin(
    'DELETE /v1/network-access/addresses/:address/:port',
    'Stop channels from reaching a private server',
    {
      params: serverAddressSchema,
    },
  ),
};
