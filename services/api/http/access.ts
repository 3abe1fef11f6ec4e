import { refuseBelow, refuseZoneLimited, type Actor, type Role } from '../../../control/actor.ts';
import type { Refusal } from '../../../control/outcome.ts';

const SCOPES = {
  global: 'refused for accounts and tokens that are limited to zones',
  zone: "limited to the caller's zones",
  self: "concerns the caller's own account, sessions or jobs",
} as const;

/** What an operation requires of its caller. */
export interface Access {
  /** Minimum role. */
  readonly needs: Role;
  /** `global` is enforced before the handler runs. With `zone` and `self`, the handler filters by the actor. */
  readonly scope: keyof typeof SCOPES;
}

export function refuseAccess({ needs, scope }: Access, actor: Actor): Refusal | undefined {
  return refuseBelow(needs, actor) ?? (scope === 'global' ? refuseZoneLimited(actor) : undefined);
}

/** The declaration as fields of an OpenAPI operation. */
export function describeAccess(access: Access | 'public'): object {
  if (access === 'public') return { 'x-scope': 'public' };
  const { needs, scope } = access;
  return {
    security: [{ bearer: [] }],
    description: `Needs the role \`${needs}\`. Scope \`${scope}\`: ${SCOPES[scope]}.`,
    'x-role': needs,
    'x-scope': scope,
  };
}
