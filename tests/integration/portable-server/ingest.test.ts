import { describe } from 'node:test';
import { withoutBinding } from '../../support/without-binding.ts';

// node:http is as strict as uWebSockets.js: the same tests hold.
withoutBinding();
describe('framing', async () => {
  await import('../ingest/framing.test.ts');
});
describe('connections', async () => {
  await import('../ingest/connections.test.ts');
});
describe('content size', async () => {
  await import('../ingest/content-size.test.ts');
});
describe('TLS', async () => {
  await import('../http-and-mqtt/tls.test.ts');
});
describe('shutdown', async () => {
  await import('../ingest/shutdown.test.ts');
});
describe('floods', async () => {
  await import('../ingest/floods.test.ts');
});
