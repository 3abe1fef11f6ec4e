import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { StartupError } from '../lifecycle/startup-error.ts';
import type { Logger } from '../log/logger.ts';
import { validateTlsFiles, tlsFilesFingerprint } from './tls-files.ts';

/** node:tls options for both client and server. */
export interface ServiceTlsOptions {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca: Buffer;
  readonly minVersion: 'TLSv1.3';
}

/**
 * A service's mutual TLS identity: `tls.crt`, `tls.key` and `ca.crt` in one folder, as cert-manager and Kubernetes
 * secrets provide them. Renewed files apply to new connections.
 */
export class ServiceCertificate {
  readonly #files: { readonly certPath: string; readonly keyPath: string; readonly clientCaPath: string };
  readonly #log: Logger;
  readonly #watchers = new Set<(tls: ServiceTlsOptions) => void>();
  #fingerprint: string;
  #current: ServiceTlsOptions;

  constructor(folder: string, log: Logger) {
    this.#files = {
      certPath: join(folder, 'tls.crt'),
      keyPath: join(folder, 'tls.key'),
      clientCaPath: join(folder, 'ca.crt'),
    };
    this.#log = log;
    const unusable = validateTlsFiles(this.#files);
    if (unusable !== undefined) throw new StartupError(`TELLTALE_API_SERVICE_TLS_DIR: ${unusable}.`);
    this.#fingerprint = tlsFilesFingerprint(this.#files);
    this.#current = this.#read();
  }

  get current(): ServiceTlsOptions {
    return this.#current;
  }

  onRenewal(watcher: (tls: ServiceTlsOptions) => void): void {
    this.#watchers.add(watcher);
  }

  /** Call every few seconds. Retains the current certificate while the files are inconsistent. */
  reload(): void {
    const fingerprint = tlsFilesFingerprint(this.#files);
    if (fingerprint === this.#fingerprint) return;
    const unusable = validateTlsFiles(this.#files);
    const next = unusable === undefined ? this.#read() : undefined;
    // The files are still being written; retry on the next call.
    if (tlsFilesFingerprint(this.#files) !== fingerprint) return;
    this.#fingerprint = fingerprint;
    if (next === undefined) {
      this.#log.error({ reason: unusable }, 'the renewed service certificate cannot be used; still using the old one');
      return;
    }
    this.#current = next;
    for (const watcher of this.#watchers) watcher(next);
    this.#log.info('a renewed certificate for services is in use');
  }

  #read(): ServiceTlsOptions {
    const { certPath, keyPath, clientCaPath } = this.#files;
    const [cert, key, ca] = [readFileSync(certPath), readFileSync(keyPath), readFileSync(clientCaPath)];
    return { cert, key, ca, minVersion: 'TLSv1.3' };
  }
}
