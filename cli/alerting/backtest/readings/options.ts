export const DATE_ORDERS = ['dmy', 'mdy', 'ymd'] as const;
export type DateOrder = (typeof DATE_ORDERS)[number];

export const TIME_UNITS = ['s', 'ms', 'us', 'ns'] as const;
export type TimeUnit = (typeof TIME_UNITS)[number];

export const DECIMAL_SIGNS = ['point', 'comma'] as const;
export type DecimalSign = (typeof DECIMAL_SIGNS)[number];

/** An option of the form `<name>=<value>`. The name ignores case, and may contain the wildcard `*`. */
export interface Assignment {
  readonly name: string;
  readonly value: string;
}

/** The command's options that settle what a file leaves open. */
export interface ReadingsFileOptions {
  readonly device?: string | undefined;
  readonly sensor?: string | undefined;
  /** Headings with their metric, or with one of `COLUMN_ROLES`. */
  readonly column?: readonly Assignment[] | undefined;
  /** Headings or metrics with their unit. */
  readonly unit?: readonly Assignment[] | undefined;
  readonly missing?: readonly string[] | undefined;
  readonly decimal?: DecimalSign | undefined;
  readonly timeZone?: string | undefined;
  readonly dateOrder?: DateOrder | undefined;
  readonly timeUnit?: TimeUnit | undefined;
}

export const COLUMN_ROLES: readonly string[] = ['time', 'sensor', 'unit', 'ignore'];

/** The metrics that rules read, each with a rule's unit. */
export type WantedMetrics = ReadonlyMap<string, string | undefined>;

export function matchesName(pattern: string, name: string): boolean {
  const text = name.toLowerCase();
  const [start = '', ...rest] = pattern.toLowerCase().split('*');
  const end = rest.pop();
  if (end === undefined) return text === start;
  if (!text.startsWith(start)) return false;
  let at = start.length;
  for (const part of rest) {
    const found = text.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return text.slice(at).endsWith(end);
}

/** The value of the last assignment that matches one of the names. */
export function assignedTo(assignments: readonly Assignment[] | undefined, ...names: string[]): string | undefined {
  return assignments?.findLast((each) => names.some((name) => matchesName(each.name, name)))?.value;
}
