import { setTimeout as delay } from 'node:timers/promises';
import { send, type RawRequest, type RawResponse } from './raw-http.ts';

const MAX_RESENDS = 30;

/** Posts telemetry as docs/protocol.md tells a device to: it is sent again while a busy platform asks for that. */
export async function deliver(ingestPort: number, request: RawRequest): Promise<RawResponse> {
  let response = await send(ingestPort, request);
  for (let resends = 0; [429, 503].includes(response.status) && resends < MAX_RESENDS; resends += 1) {
    await delay(1000 * Number(response.headers.get('retry-after') ?? 1));
    response = await send(ingestPort, request);
    // An earlier attempt was accepted after all.
    if (response.body.includes('replay-detected')) return { ...response, status: 202 };
  }
  return response;
}
