import { readFile, stat } from 'node:fs/promises';
import { failureResult } from '../../core/result.ts';
import { explainFileReadError } from '../files/read-text-file.ts';
import type { Logger } from '../log/logger.ts';
import {
  GEOIP_DATABASE_HINT,
  parseGeoIpDatabase,
  UNKNOWN_LOCATION,
  type GeoIpLocation,
  type GeoIpDatabase,
} from './geoip-database.ts';

/** Looks up the country and city of IP addresses in a MaxMind DB file, which is reloaded when it changes. */
export class GeoIpLookup {
  readonly #path: string | undefined;
  readonly #log: Logger;
  #database: GeoIpDatabase | undefined;
  #version = '';

  /** @param path the .mmdb file; without one, every location is unknown */
  constructor(path: string | undefined, log: Logger) {
    this.#path = path;
    this.#log = log;
  }

  get isLoaded(): boolean {
    return this.#database !== undefined;
  }

  /** Call periodically. If the file cannot be read, the previous database stays in use. */
  async refresh(): Promise<void> {
    if (this.#path === undefined) return;
    const file = await stat(this.#path).catch(() => undefined);
    const version = file === undefined ? 'missing' : `${file.mtimeMs}:${file.size}:${file.ino}`;
    if (version === this.#version) return;
    this.#version = version;
    const path = this.#path;
    const parsed = await readFile(path).then(parseGeoIpDatabase, (error: unknown) =>
      failureResult(`cannot be read (${explainFileReadError(error)})`),
    );
    if (!parsed.ok) {
      const effect = this.isLoaded ? 'the previous file stays in use' : 'country blocks have no effect';
      this.#log.error({ path }, `the GeoIP file ${parsed.error}, so ${effect}: ${GEOIP_DATABASE_HINT}`);
      return;
    }
    this.#database = parsed.value;
    const { type, warning } = parsed.value;
    if (warning === undefined) this.#log.info({ path, type }, 'GeoIP file loaded');
    else this.#log.warn({ path, type }, `the GeoIP file ${warning}: ${GEOIP_DATABASE_HINT}`);
  }

  /** @param source an IP address, or an IPv6 /64 prefix */
  find(source: string | null): GeoIpLocation {
    if (source === null || this.#database === undefined) return UNKNOWN_LOCATION;
    return this.#database.find(source.split('/')[0] ?? '');
  }
}
