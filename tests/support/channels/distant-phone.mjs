// A phone on a mobile network, in a network namespace of its own. Its only way out is the socket of the ntfy server.
// Presses the button of a topic's last message, and prints whether Telltale's address could be reached.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const [socketPath, topicUrl, telltaleUrl] = process.argv.slice(2);
const uplink = createServer((client) => client.pipe(connect(socketPath)).pipe(client));
await once(uplink.listen(Number(new URL(topicUrl).port), '127.0.0.1'), 'listening');

const lines = (await (await fetch(`${topicUrl}/json?poll=1`)).text()).trim().split('\n');
const [{ url, method, headers, body }] = JSON.parse(lines.at(-1)).actions;
const { status } = await fetch(url, { method, headers, body });
const reachesTelltale = await fetch(telltaleUrl).then(
  () => true,
  () => false,
);
process.stdout.write(JSON.stringify({ status, reachesTelltale }), () => process.exit());
