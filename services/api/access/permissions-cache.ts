import type { CallerPermissions } from '../../../control/identity/sessions/find-permissions.ts';
import type { Outcome } from '../../../control/outcome.ts';
import { TtlCache } from '../../../control/ttl-cache.ts';

/** Upper bound on how long a revoked permission stays effective. */
const TTL_MS = 4000;
const MAX_ENTRIES = 10_000;

export class PermissionsCache extends TtlCache<Outcome<CallerPermissions>> {
  constructor() {
    super(TTL_MS, MAX_ENTRIES);
  }
}
