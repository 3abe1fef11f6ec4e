import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';

/** The protocol's greeting: its name, a tuner type and a number of gains. */
const GREETING = Buffer.from('RTL0\0\0\0\x05\0\0\0\x1d', 'latin1');
const US_PER_SAMPLE = 4;
const PULSE_US = 500;
const GAP_US = { zero: 1000, one: 2000, row: 4000 };
const ROWS = 12;
const SEND_EVERY_MS = 100;

const samples = (us: number, amplitude: number): Buffer =>
  Buffer.alloc((2 * us) / US_PER_SAMPLE, Uint8Array.of(128 + amplitude, 128));

/** What a Nexus thermometer with the id 181 transmits on channel 1, at 88 % humidity. */
function modulate(celsius: number): Buffer {
  const tenths = (Math.round(celsius * 10) & 0xfff).toString(16).padStart(3, '0');
  const bits = BigInt(`0xb58${tenths}f58`).toString(2).split('');
  const gaps = [...bits.map((bit) => (bit === '1' ? GAP_US.one : GAP_US.zero)), GAP_US.row];
  const row = Buffer.concat(gaps.flatMap((gap) => [samples(PULSE_US, 120), samples(gap, 0)]));
  return Buffer.concat([samples(200_000, 0), ...Array.from({ length: ROWS }, () => row)]);
}

/** An `rtl_tcp` server that hears one thermometer again and again. From a file, rtl_433 22.11 sends nothing over the network. */
export async function startRadioReceiver(celsius: number) {
  const signal = modulate(celsius);
  const server = createServer((socket) => {
    const timer = setInterval(() => socket.write(signal), SEND_EVERY_MS);
    socket.on('error', () => undefined).on('close', () => clearInterval(timer));
    socket.resume().write(GREETING);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    device: `rtl_tcp:127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}
