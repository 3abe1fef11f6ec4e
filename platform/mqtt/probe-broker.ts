import { randomUUID } from 'node:crypto';
import { connect } from 'mqtt';
import { parseBrokerUrl } from './broker-address.ts';
import { MQTT_CLIENT_DEFAULTS } from './client-defaults.ts';

export type BrokerProbeResult =
  | { readonly is: 'connected' }
  /** The broker is reachable but rejects the login. */
  | { readonly is: 'refused'; readonly why: string }
  | { readonly is: 'away'; readonly why: string };

/** MQTT 5 CONNACK reason codes for a rejected login: bad username or password, not authorised, banned. */
const LOGIN_REJECTION_CODES = [0x86, 0x87, 0x8a];

/** Tests the broker with a short-lived connection and a clean session. */
export async function probeBroker(url: string, timeoutMs: number): Promise<BrokerProbeResult> {
  const client = connect({
    ...MQTT_CLIENT_DEFAULTS,
    ...parseBrokerUrl(url),
    clientId: `_telltale-try-${randomUUID()}`,
    protocolVersion: 5,
    clean: true,
    reconnectPeriod: 0,
    connectTimeout: timeoutMs,
  });
  let why = 'the connection was closed';
  try {
    return await new Promise<BrokerProbeResult>((resolve) => {
      const timer = setTimeout(() => resolve({ is: 'away', why: `no answer within ${timeoutMs / 1000} s` }), timeoutMs);
      timer.unref();
      client.once('connect', () => resolve({ is: 'connected' }));
      client.on('error', (error) => {
        why = error.message === '' && 'code' in error ? String(error.code) : error.message;
        if ('code' in error && LOGIN_REJECTION_CODES.some((code) => code === error.code))
          resolve({ is: 'refused', why });
      });
      client.once('close', () => resolve({ is: 'away', why }));
    });
  } finally {
    await client.endAsync(true);
  }
}
