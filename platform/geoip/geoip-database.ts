import ipaddr from 'ipaddr.js';
import { Reader, type Response } from 'mmdb-lib';
import { successResult, failureResult, type Result } from '../../core/result.ts';

export interface GeoIpLocation {
  /** ISO 3166-1 alpha-2 code. */
  readonly country: string | null;
  readonly city: string | null;
}

export const UNKNOWN_LOCATION: GeoIpLocation = { country: null, city: null };

export interface GeoIpDatabase {
  readonly type: string;
  /** Set if the file covers only one IP version. */
  readonly warning: string | undefined;
  readonly find: (address: string) => GeoIpLocation;
}

export const GEOIP_DATABASE_HINT =
  'use an unpacked country or city .mmdb file with IPv4 and IPv6, such as GeoLite2-City.mmdb';

/** Networks per IP version that are searched for a country code when a file is loaded. */
const SAMPLE_SIZE = 1000;

/** Parses a MaxMind DB file. The format does not fix the layout of records, so a sample of them is checked. */
export function parseGeoIpDatabase(bytes: Buffer): Result<GeoIpDatabase, string> {
  try {
    const reader = new Reader(bytes);
    const hasIpv6Tree = reader.metadata.ipVersion === 6;
    const samples = [sampleRecords(reader, 32, 0n), hasIpv6Tree ? sampleRecords(reader, 128, 0x2000n << 112n) : []];
    const [hasIpv4 = false, hasIpv6 = false] = samples.map((records) =>
      records.some((record) => parseLocation(record).country !== null),
    );
    if (!hasIpv4 && !hasIpv6) {
      return failureResult(
        `has no country codes (fields: ${Object.keys(samples.flat()[0] ?? {}).join(', ') || 'none'})`,
      );
    }
    return successResult({
      type: reader.metadata.databaseType,
      warning:
        hasIpv4 && hasIpv6
          ? undefined
          : `has no ${hasIpv4 ? 'IPv6' : 'IPv4'} networks, so country blocks miss those clients`,
      // In an IPv4 tree the reader would look up the leading 32 bits of an IPv6 address.
      find: (address) => (address.includes(':') && !hasIpv6Tree ? UNKNOWN_LOCATION : lookUp(reader, address)),
    });
  } catch {
    return failureResult('is damaged or not in MaxMind DB format');
  }
}

function lookUp(reader: Reader<Response>, address: string): GeoIpLocation {
  try {
    return parseLocation(reader.get(address));
  } catch {
    // A damaged record outside the sample must not fail the request.
    return UNKNOWN_LOCATION;
  }
}

/** Records of consecutive networks, from the address `start` upwards. */
function sampleRecords(reader: Reader<Response>, bits: 32 | 128, start: bigint): readonly object[] {
  const records = [];
  for (let next = start, count = 0; next < 1n << BigInt(bits) && count < SAMPLE_SIZE; count += 1) {
    const address = ipaddr.fromByteArray([...Buffer.from(next.toString(16).padStart(bits / 4, '0'), 'hex')]);
    const [record, prefixLength] = reader.getWithPrefixLength(address.toNormalizedString());
    if (record !== null) records.push(record);
    const hostBits = BigInt(bits - prefixLength);
    next = ((next >> hostBits) + 1n) << hostBits;
  }
  return records;
}

/** Accepts MaxMind's nested records, and flat ones such as those of ip-location-db. */
function parseLocation(record: unknown): GeoIpLocation {
  const codes = [
    textAt(record, 'country', 'iso_code'),
    textAt(record, 'registered_country', 'iso_code'),
    textAt(record, 'country_code'),
    textAt(record, 'country'),
  ];
  return {
    country: codes.find((code) => code !== null && /^[a-z]{2}$/i.test(code))?.toUpperCase() ?? null,
    city: textAt(record, 'city', 'names', 'en') ?? textAt(record, 'city'),
  };
}

function textAt(record: unknown, ...path: readonly string[]): string | null {
  let value = record;
  for (const field of path) value = typeof value === 'object' && value !== null ? Reflect.get(value, field) : undefined;
  return typeof value === 'string' && value !== '' ? value : null;
}
