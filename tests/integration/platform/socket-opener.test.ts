import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { WebSocket } from 'ws';
import { DeferredOpenHandler } from '../../../platform/http/deferred-open-handler.ts';
import { loadUwsBinding } from '../../../platform/http/load-binding.ts';
import { createHttpApp, listenExclusively } from '../../../platform/http/uws.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';

test('an asynchronously upgraded socket stays open, whatever its open handler allocates', async (t) => {
  // A greeting as large as the freed HTTP state overwrites it, and "0" reads as the connection-close flag.
  let greeting = '';
  const opener = new DeferredOpenHandler<object>((socket) => void socket.send(greeting, false, false));
  const ignore = (): void => undefined;
  const app = createHttpApp(loadUwsBinding('auto'));
  t.after(() => void app.close());
  app.ws<object>('/ws', {
    compression: 0,
    maxPayloadLength: 1024,
    maxBackpressure: 1024,
    closeOnBackpressureLimit: 1,
    idleTimeout: 60,
    sendPingsAutomatically: true,
    ping: ignore,
    drain: ignore,
    dropped: ignore,
    upgrade: (response, request, context) => {
      const key = request.getHeader('sec-websocket-key');
      response.onAborted(ignore);
      setImmediate(() => opener.upgrade(response, {}, key, '', '', context));
    },
    open: opener.open,
    message: (socket) => socket.end(1000, 'done'),
    close: (socket) => opener.forget(socket),
  });
  const port = await findFreePort();
  await listenExclusively(app, '127.0.0.1', port, 'port');
  while (greeting.length < 128) {
    greeting += '00';
    const client = new WebSocket(`ws://127.0.0.1:${port}/ws`);
    client.on('message', () => client.send('reply'));
    assert.equal((await once(client, 'close'))[0], 1000, `after a greeting of ${greeting.length} bytes`);
  }
});
