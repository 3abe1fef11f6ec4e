import { DAY_MS } from './units.ts';

/** @param date an ISO date, such as `2018-02-16` */
export const addDays = (date: string, days: number): string =>
  new Date(Date.parse(date) + days * DAY_MS).toISOString().slice(0, 10);
