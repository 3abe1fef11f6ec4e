/** Names of the doctor's checks. They appear in `--json` output and must stay stable. */
export type DoctorCheckName =
  | 'settings'
  | 'binding'
  | 'redis'
  | 'redis-settings'
  | 'redis-clock'
  | 'shards'
  | 'leases'
  | 'detection'
  | 'backlog'
  | 'dead-letters'
  | 'database'
  | 'damage'
  | 'storage'
  | 'backups'
  | 'machines'
  | 'chunks'
  | 'archive'
  | 'postgis'
  | 'migrations'
  | 'database-clock'
  | 'device-clocks'
  | 'projection'
  | 'rules'
  | 'zones'
  | 'channels'
  | 'routes'
  | 'devices'
  | 'health'
  | 'exposure'
  | 'broker'
  | 'ingest';

/** One result of a check. Printed as is by `doctor --json`, so the field names must stay stable. */
export type DoctorFinding = { readonly check: DoctorCheckName; readonly found: string } & (
  | { readonly level: 'ok' }
  | {
      /** A warning needs review; a problem breaks a guarantee of the platform and makes doctor exit with 1. */
      readonly level: 'warning' | 'problem';
      readonly fix: string;
    }
);

export function okFinding(check: DoctorCheckName, found: string): DoctorFinding {
  return { check, level: 'ok', found };
}

export function warningFinding(check: DoctorCheckName, found: string, fix: string): DoctorFinding {
  return { check, level: 'warning', found, fix };
}

export function problemFinding(check: DoctorCheckName, found: string, fix: string): DoctorFinding {
  return { check, level: 'problem', found, fix };
}

export function isProblem({ level }: DoctorFinding): boolean {
  return level === 'problem';
}
