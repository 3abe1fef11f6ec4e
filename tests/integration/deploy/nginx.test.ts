import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { connect } from 'node:tls';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { openIngestPlatform } from '../../support/ingest-platform.ts';
import { startNginx } from '../../support/nginx.ts';
import { RawConnection } from '../../../testbed/protocol/raw-http.ts';

test("the manual's nginx site for ingest keeps a connection beyond 1,000 requests", async () => {
  await using platform = await openIngestPlatform();
  const port = await findFreePort();
  await using _nginx = await startNginx(port, `http://127.0.0.1:${platform.port}`, undefined, '127.0.0.1:8080');
  // The test's nginx has a self-signed certificate.
  const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  using connection = new RawConnection(socket);
  for (let count = 1; count <= 1001; count += 1) {
    await connection.write(Buffer.from('GET /v1/time HTTP/1.1\r\nHost: ingest.example.org\r\n\r\n'));
    assert.equal((await connection.read())?.status, 200, `request ${count}`);
  }
});
