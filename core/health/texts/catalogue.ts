import type { FindingParamsByCode, FindingCode, LimitRepair, LockedOutDevices } from '../finding.ts';

/** Clauses without a capital letter or full stop, as `doctor` prints them. */
export type FindingExplanation = readonly [title: string, cause: string, fix: string];

export interface FindingTextContext {
  /** The name of a rule, or the id of anything else. */
  readonly subject: string;
  readonly nameOfRule: (id: string) => string;
  /** True if the rule cannot fire at all, false if it is only impaired. */
  readonly isTotal: boolean;
  readonly isExercise: boolean;
  readonly below: string | undefined;
}

export type FindingTranslations = {
  readonly [Code in FindingCode]: (facts: FindingParamsByCode[Code], context: FindingTextContext) => FindingExplanation;
};

/** Formats an ISO timestamp as `2026-12-26 03:26 UTC`. */
export const formatUtcMinute = (time: string | number): string =>
  `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;

/** Formats an ISO timestamp as `2026-12-26 04:26 Europe/Rome`. */
export const formatLocalMinute = (time: string, timeZone = 'UTC'): string =>
  `${new Date(time).toLocaleString('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'short' })} ${timeZone}`;

export const formatSeconds = (seconds: number): string =>
  `${seconds < 10 ? Number(seconds.toPrecision(2)) : Math.round(seconds)} s`;

export const formatMegabytes = (bytes: number): string =>
  bytes < 1e10 ? `${Math.floor(bytes / 1e6)} MB` : `${Math.floor(bytes / 1e9)} GB`;

export const formatResumeCommand = (adoption: LockedOutDevices['adoption']): string =>
  `telltale gateways adopt ${adoption?.gateway ?? '<gateway>'} ${adoption?.sensor ?? '<sensor>'} --resume`;

export function formatRepairCommand({ input: { metric, ...options } }: LimitRepair): string {
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  return `telltale limits set ${metric} ${given.map(([name, value]) => `--${name} ${value ?? 'default'}`).join(' ')}`;
}

/** Whether ingest refuses the readings for a reason that new keys do not remove. */
export const isThrottled = ({ adoption }: LockedOutDevices): boolean =>
  ['quota-exceeded', 'temporary-reduced-capacity', 'blocked'].includes(adoption?.refusal ?? '');

const MAX_LISTED = 5;
/** Limit for lists of stopped rules, where an omitted rule would be taken for a working one. */
export const MAX_LISTED_RULES = 30;

/** @param total the full count, if `items` is only a sample */
export function formatTruncatedList(
  items: readonly (string | number)[],
  more: (count: number) => string,
  total = items.length,
  limit = MAX_LISTED,
): string {
  const listed = items.slice(0, limit);
  return total > listed.length ? `${listed.join(', ')} ${more(total - listed.length)}` : listed.join(', ');
}
