import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { createTlsProxy } from '../../platform/http/tls-proxy.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { loadCaddyCertificate } from './caddy-certificate.ts';

const CERTIFICATE_POLL_MS = 1000;

export interface MqttTlsOptions {
  readonly domain: string;
  /** Caddy's storage folder. */
  readonly storage: string;
  readonly port: number;
  readonly broker: URL;
}

/**
 * Terminates TLS for the broker until `stop` aborts. Mosquitto cannot do it here: it does not start without its
 * certificate, which Caddy obtains later or, while DNS is wrong, never.
 */
export async function serveMqttTls(options: MqttTlsOptions, log: Logger, stop: AbortSignal): Promise<void> {
  const { domain, storage, port, broker } = options;
  const server = createTlsProxy({}, () =>
    connect(Number(broker.port), broker.hostname).on('error', (error) =>
      log.warn({ err: error }, 'the connection to the broker failed'),
    ),
  );
  await once(server.listen(port), 'listening');
  let [served, problem] = ['', ''];
  while (!stop.aborted) {
    try {
      const certificate = await loadCaddyCertificate(storage, domain);
      if (certificate.cert !== served) {
        // Throws while a renewal has replaced only one of the two files; the old certificate stays in use.
        server.setSecureContext(certificate);
        [served, problem] = [certificate.cert, ''];
        log.info({ domain }, 'loaded the certificate');
      }
    } catch (error) {
      if (String(error) !== problem) log.warn({ err: error }, 'waiting for a certificate: see the log of caddy');
      problem = String(error);
    }
    await delay(CERTIFICATE_POLL_MS, undefined, { signal: stop }).catch(() => undefined);
  }
  server.close();
}
