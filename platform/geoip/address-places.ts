import { readFile, stat } from 'node:fs/promises';
import { reject } from '../../core/result.ts';
import { explainUnreadable } from '../files/read-text-file.ts';
import type { Logger } from '../log/logger.ts';
import {
  GEOIP_FIX,
  parseGeoIpDatabase,
  UNKNOWN_PLACE,
  type AddressPlace,
  type GeoIpDatabase,
} from './geoip-database.ts';

/** Countries and cities of addresses by a MaxMind DB file, which is read again when it has changed. */
export class AddressPlaces {
  readonly #path: string | undefined;
  readonly #log: Logger;
  #database: GeoIpDatabase | undefined;
  #version = '';

  /** @param path undefined for none: then all is unknown */
  constructor(path: string | undefined, log: Logger) {
    this.#path = path;
    this.#log = log;
  }

  /** Whether anything is known. */
  get isKnown(): boolean {
    return this.#database !== undefined;
  }

  /** To be called now and then. A file that cannot be read leaves what is known. */
  async refresh(): Promise<void> {
    if (this.#path === undefined) return;
    const file = await stat(this.#path).catch(() => undefined);
    const version = file === undefined ? 'missing' : `${file.mtimeMs}:${file.size}:${file.ino}`;
    if (version === this.#version) return;
    this.#version = version;
    const path = this.#path;
    const parsed = await readFile(path).then(parseGeoIpDatabase, (error: unknown) =>
      reject(`cannot be read (${explainUnreadable(error)})`),
    );
    if (!parsed.ok) {
      const effect = this.isKnown ? 'the previous file stays in use' : 'country blocks have no effect';
      this.#log.error({ path }, `the GeoIP file ${parsed.error}, so ${effect}: ${GEOIP_FIX}`);
      return;
    }
    this.#database = parsed.value;
    const { type, warning } = parsed.value;
    if (warning === undefined) this.#log.info({ path, type }, 'GeoIP file loaded');
    else this.#log.warn({ path, type }, `the GeoIP file ${warning}: ${GEOIP_FIX}`);
  }

  /** @param source an address, or the network that it counts as */
  find(source: string | null): AddressPlace {
    if (source === null || this.#database === undefined) return UNKNOWN_PLACE;
    return this.#database.find(source.split('/')[0] ?? '');
  }
}
