/**
 * Decides which sensor has which id, whatever the order in which they are heard. An adopted sensor keeps its id. Of the
 * others, a name that is a valid id has that id, and any other name gets a hash if it is not ASCII or not alone.
 */
import { endsWithHashOf, withoutHash } from '../../../core/identity/name-hash.ts';
import { fingerprint, isOutsideAscii, toHashedDeviceId, toPlainDeviceId } from './names.ts';

/** The id that a sensor would have without its hash. Undefined if it has none. */
export const plainIdOf = (id: string, origin: string): string | undefined =>
  endsWithHashOf(id, origin) ? withoutHash(id) : undefined;

export class SensorIds {
  /** Of the sensors that have been heard, by id. */
  readonly #origins = new Map<string, string>();
  readonly #ids = new Map<string, string>();
  /** By id. Undefined if the platform knows no origin. */
  #adoptedOrigins: ReadonlyMap<string, string | undefined> = new Map();
  #adoptedIds: ReadonlyMap<string | undefined, string> = new Map();
  readonly #onMoved: (from: string, to: string, origin: string) => void;

  constructor(onMoved: (from: string, to: string, origin: string) => void) {
    this.#onMoved = onMoved;
  }

  add(id: string, origin: string): void {
    this.#origins.set(id, origin);
    this.#ids.set(origin, id);
  }

  remove(id: string): void {
    const origin = this.#origins.get(id);
    if (origin !== undefined && this.#ids.get(origin) === id) this.#ids.delete(origin);
    this.#origins.delete(id);
  }

  /** A new name makes a waiting sensor give up a plain id that both would have. */
  idOf(name: string): string {
    const origin = fingerprint(name);
    const known = this.#ids.get(origin) ?? this.#adoptedIds.get(origin);
    if (known !== undefined) return known;
    const plain = toPlainDeviceId(name);
    if (plain !== name && endsWithHashOf(plain, origin)) return this.#isFree(plain) ? plain : origin;
    const hashed = toHashedDeviceId(plain, origin);
    const holder = this.#origins.get(plain);
    if (holder !== undefined && holder !== fingerprint(plain) && !this.#adoptedOrigins.has(plain))
      this.#displace(plain, holder);
    if (this.#isFree(plain) && this.#mayBePlain(name, plain, hashed)) return plain;
    return this.#isFree(hashed) ? hashed : origin;
  }

  /** Gives each adopted id to its sensor. A gateway without its data may have heard that one under another. */
  setAdopted(origins: ReadonlyMap<string, string | undefined>): void {
    this.#adoptedOrigins = origins;
    this.#adoptedIds = new Map([...origins].map(([id, origin]) => [origin, id]));
    for (const [id, adopted] of origins) {
      const origin = adopted ?? this.#origins.get(id) ?? this.#findOnlyCandidate(id);
      const holder = this.#origins.get(id);
      if (origin === undefined || holder === origin) continue;
      if (holder !== undefined) this.#displace(id, holder);
      const current = this.#ids.get(origin);
      if (current !== undefined) this.#move(current, id, origin);
    }
  }

  #isFree(id: string): boolean {
    return !this.#origins.has(id) && this.#adoptedOrigins.get(id) === undefined;
  }

  #mayBePlain(name: string, plain: string, hashed: string): boolean {
    if (this.#adoptedOrigins.has(hashed)) return false;
    if (name === plain || this.#adoptedOrigins.has(plain)) return true;
    return !isOutsideAscii(name) && this.#findHashed(plain).length === 0;
  }

  /** Release 0.7.0 adopted the first name with this plain id, and kept no origin. */
  #findOnlyCandidate(plain: string): string | undefined {
    const [only, ...others] = this.#findHashed(plain).filter((id) => !this.#adoptedOrigins.has(id));
    return only === undefined || others.length > 0 ? undefined : this.#origins.get(only);
  }

  #findHashed(plain: string): string[] {
    const found: string[] = [];
    for (const [id, origin] of this.#origins)
      if (id.startsWith(plain) && plainIdOf(id, origin) === plain) found.push(id);
    return found;
  }

  #displace(id: string, origin: string): void {
    const hashed = toHashedDeviceId(id, origin);
    this.#move(id, this.#isFree(hashed) ? hashed : origin, origin);
  }

  #move(from: string, to: string, origin: string): void {
    this.remove(from);
    this.add(to, origin);
    this.#onMoved(from, to, origin);
  }
}
