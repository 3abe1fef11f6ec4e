interface LocatedAlert {
  readonly rule: string;
  readonly rule_kind: string;
  readonly subject: string;
  readonly position: { readonly lat: number; readonly lon: number } | null;
  readonly evidence: { readonly origin?: object | undefined };
}

/** The rule and where it fired. A quorum's subject is an internal key, so its position is printed instead. */
export function describeAlertSubject({ rule, rule_kind: kind, subject, position, evidence }: LocatedAlert): string {
  if (kind !== 'quorum') return `${rule} at ${subject}`;
  if (position === null) return rule;
  const { lat, lon } = position;
  const degrees = `${Math.abs(lat).toFixed(2)}°${lat < 0 ? 'S' : 'N'} ${Math.abs(lon).toFixed(2)}°${lon < 0 ? 'W' : 'E'}`;
  // Without an origin, the position is that of the first station.
  return evidence.origin === undefined ? `${rule} first detected at ${degrees}` : `${rule} at ${degrees}`;
}
