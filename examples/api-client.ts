/**
 * A program that uses the API with types generated from its OpenAPI document:
 *
 *   npm install openapi-fetch openapi-typescript typescript
 *   npx openapi-typescript http://127.0.0.1:8082/docs/json --default-non-nullable=false -o schema.ts
 *
 * It adds a device, waits for the first alert about it, acknowledges it and records its cause.
 */
import createClient from 'openapi-fetch';
import type { paths } from './schema.js';

type Device = NonNullable<paths['/v1/devices']['post']['requestBody']>['content']['application/json'];

const { TELLTALE_URL = 'http://127.0.0.1:8082', TELLTALE_TOKEN = '', DEVICE = 'dev-1', PUBLIC_KEY = '' } = process.env;
const api = createClient<paths>({ baseUrl: TELLTALE_URL, headers: { authorization: `Bearer ${TELLTALE_TOKEN}` } });

/** Returns the response data, or throws with the reason for the rejection. */
async function take<T>(asked: Promise<{ data?: T; error?: { detail?: string | undefined } | undefined }>): Promise<T> {
  const { data, error } = await asked;
  if (data === undefined) throw new Error(error?.detail ?? 'the API has answered nothing');
  return data;
}

async function untilAlert() {
  for (;;) {
    const query = { device: DEVICE, state: 'active' as const };
    const [alert] = (await take(api.GET('/v1/alerts', { params: { query } }))).items;
    if (alert !== undefined) return alert;
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}

const device: Device = {
  id: DEVICE,
  public_key: PUBLIC_KEY,
  position: { type: 'Point', coordinates: [-99.13, 19.43] },
};
const added = await take(api.POST('/v1/devices', { body: device }));
console.log(JSON.stringify({ api_key: added.api_key }));

const alert = await untilAlert();
const path = { id: alert.id };
await take(api.PUT('/v1/alerts/{id}/acknowledgement', { params: { path }, body: { note: 'On my way.' } }));
const explained = await take(api.PUT('/v1/alerts/{id}/cause', { params: { path }, body: { text: 'A test' } }));
console.log(
  JSON.stringify({ headline: explained.headline, cause: explained.cause?.text, by: explained.acknowledged?.by }),
);
