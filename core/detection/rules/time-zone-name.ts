/** `Etc/GMT-5` is five hours ahead of UTC, although users who write it usually mean five hours behind. */
const ETC_OFFSET = /^(?:Etc\/)?GMT([+-])0?(\d{1,2})$/i;
const UTC_OFFSET = /^(?:UTC)?([+-])0?(\d{1,2})(?::?00)?$/i;
const REGION_AND_CITY = /^[a-z]+\/[a-z0-9_+/-]+$/i;

/**
 * The usual IANA zone for each abbreviation. An abbreviation itself has no daylight saving time, or another country's.
 */
const ZONE_BY_ABBREVIATION: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'America/New_York': 'EST EDT ET EST5EDT',
    'America/Chicago': 'CST CDT CT CST6CDT',
    'America/Denver': 'MST MDT MT MST7MDT',
    'America/Los_Angeles': 'PST PDT PT PST8PDT',
    'Europe/London': 'BST GB WEST',
    'Europe/Berlin': 'CET CEST MEZ MESZ MET',
    'Europe/Athens': 'EET EEST',
    'Europe/Lisbon': 'WET',
    'Europe/Moscow': 'MSK',
    'Asia/Kolkata': 'IST',
    'Asia/Tokyo': 'JST JAPAN',
    'Asia/Shanghai': 'PRC',
    'Australia/Sydney': 'AEST AEDT AET',
    'Pacific/Honolulu': 'HST',
    UTC: 'UTC GMT Z ZULU UCT GMT0 UNIVERSAL GREENWICH',
  }).flatMap(([place, names]) => names.split(' ').map((name) => [name, place] as const)),
);

/** Zones without daylight saving time, by hours ahead of UTC. */
const ZONE_BY_OFFSET: ReadonlyMap<number, string> = new Map([
  [-10, 'Pacific/Honolulu'],
  [-7, 'America/Phoenix'],
  [-6, 'America/Mexico_City'],
  [-5, 'America/Bogota'],
  [-4, 'America/La_Paz'],
  [-3, 'America/Sao_Paulo'],
  [0, 'UTC'],
  [1, 'Africa/Lagos'],
  [2, 'Africa/Johannesburg'],
  [3, 'Africa/Nairobi'],
  [4, 'Asia/Dubai'],
  [5, 'Asia/Karachi'],
  [6, 'Asia/Dhaka'],
  [7, 'Asia/Bangkok'],
  [8, 'Asia/Singapore'],
  [9, 'Asia/Tokyo'],
  [10, 'Australia/Brisbane'],
]);

/**
 * Explains why a time zone name is ambiguous and suggests a replacement. Undefined for `UTC` and for Region/City names.
 */
export function explainAmbiguousTimeZone(name: string): string | undefined {
  if (name === 'UTC') return undefined;
  const [, etcSign, etcHours] = ETC_OFFSET.exec(name) ?? [];
  if (etcHours !== undefined) {
    const hours = Number(etcHours) * (etcSign === '-' ? -1 : 1);
    const side = hours < 0 ? 'ahead of' : 'behind';
    return hours === 0
      ? 'write UTC'
      : `this name is ${Math.abs(hours)} hours ${side} UTC, the other way round than it reads: write a region and a city${exampleAt(hours)}`;
  }
  const [, sign, hours] = UTC_OFFSET.exec(name) ?? [];
  if (hours !== undefined) {
    return `an offset has no summer time: write a region and a city${exampleAt(Number(hours) * (sign === '-' ? -1 : 1))}`;
  }
  if (REGION_AND_CITY.test(name) && !/^(etc|systemv|posix|right)\//i.test(name)) return undefined;
  const place = ZONE_BY_ABBREVIATION.get(name.replace(/^etc\//i, '').toUpperCase()) ?? 'Europe/Budapest';
  return place === 'UTC' ? 'write UTC' : `write a region and a city, such as ${place}, or UTC`;
}

function exampleAt(hours: number): string {
  const place = ZONE_BY_OFFSET.get(hours);
  return place === undefined ? '' : `, such as ${place}`;
}
