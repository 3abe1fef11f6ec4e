import { Redis } from 'ioredis';
import { WebSocket, WebSocketServer } from 'ws';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import { requireEnv } from '../require-setting.ts';

/** Baseline for the fan-out bench: a plain send loop using the ws package. */
const subscriber = new Redis(requireEnv('REDIS_URL'));
const server = new WebSocketServer({
  port: Number(requireEnv('PORT')),
  host: '127.0.0.1',
  perMessageDeflate: false,
  backlog: 1024,
});
subscriber.on('message', (_channel, message) => {
  for (const client of server.clients) if (client.readyState === WebSocket.OPEN) client.send(message);
});
await subscriber.subscribe(redisChannels.alerts);
process.stdout.write('listening\n');
