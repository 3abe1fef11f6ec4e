/** A time zone that a file only mentions: in a title such as `Time zone: UTC+08:00`, or as in `Date-Time (EST)`. */
import type { Table } from './find-table.ts';
import type { ReadingsFileOptions } from './options.ts';
import type { ReadingContext } from './reading-context.ts';
import { createRegionClock, parseWallClock } from './time-zones.ts';

const IN_TITLE = /(?:time ?zone|zeitzone|zona horaria)[\s:=]+(?<zone>(?:UTC|GMT)\s?[+-]\d\d?(?::?\d\d)?|[a-z_/]+)/i;
const IN_HEADING = /\((?<zone>[A-Z]{3,4})\)/;
const SEASONS_MS = [Date.UTC(2026, 0, 15), Date.UTC(2026, 6, 15)];

/** The mention stands in for a missing `--time-zone`. The option wins, because a title may be that of the software. */
export function withMentionedZone({ options, decisions }: ReadingContext, table: Table): ReadingsFileOptions {
  const mentions = [
    IN_HEADING.exec(table.headings[table.timeAt] ?? ''),
    ...table.preamble.map((cells) => IN_TITLE.exec(cells.join(' '))),
  ];
  const zone = mentions.map((match) => match?.groups?.['zone']).find((each) => each !== undefined);
  const clock = zone === undefined ? undefined : parseWallClock(zone);
  if (clock === undefined) return options;
  const { timeZone } = options;
  if (timeZone === undefined) return { ...options, timeZone: zone };
  const chosen = parseWallClock(timeZone) ?? createRegionClock(timeZone);
  if (SEASONS_MS.every((ms) => chosen(ms)[0] !== clock(ms)[0])) {
    decisions.warn(`the file mentions the time zone ${zone}, but --time-zone is ${timeZone}`);
  }
  return options;
}
