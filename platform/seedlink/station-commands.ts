/** Codes come from a data centre, so they must not be able to add a command or a wildcard. */
const SAFE_CHANNEL = /^[\w-]+\.[\w-]+\.[\w-]*\.\w+$/;
const BAND_SOURCE_AXIS = /^(.)(.)(.)$/;
const VERSION_3_SEQUENCES = 2n ** 24n;
const VERSION_3_LOCATION_LENGTH = 2;

export function isSafeChannel(channel: string): boolean {
  return SAFE_CHANNEL.test(channel);
}

export function stationCommand(version: 3 | 4, station: string): string {
  const [network, code] = station.split('.');
  return version === 4 ? `STATION ${network}_${code}` : `STATION ${code} ${network}`;
}

export function selectCommand(version: 3 | 4, channel: string): string {
  const [, , location = '', code = ''] = channel.split('.');
  if (version === 4) return `SELECT ${location}_${code.replace(BAND_SOURCE_AXIS, '$1_$2_$3')}`;
  // A shorter location cannot be written. Without one, all locations arrive, and the client drops the others.
  return `SELECT ${location.length === VERSION_3_LOCATION_LENGTH ? location : ''}${code}.D`;
}

/** @param lastSequence of the record to resume after */
export function dataCommand(version: 3 | 4, lastSequence: bigint | undefined): string {
  if (lastSequence === undefined) return 'DATA';
  const next = lastSequence + 1n;
  return version === 4 ? `DATA ${next}` : `DATA ${(next % VERSION_3_SEQUENCES).toString(16).toUpperCase()}`;
}
