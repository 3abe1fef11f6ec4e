import type { FastifyInstance } from 'fastify';
import type { Access, AccessPolicy } from '../../../contracts/api/endpoint.ts';
import { checkRole, checkAllZonesAccess, type Actor } from '../../../control/actor.ts';
import type { OperationError } from '../../../control/outcome.ts';
import { problemOf, sendProblem } from './problem-reply.ts';

const SCOPES = {
  global: 'denied to accounts and tokens that are limited to zones',
  zone: "limited to the caller's zones",
  self: "concerns the caller's own account, sessions or jobs",
} as const;

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Required; see `denyUndeclaredRoutes`. */
    access?: Access;
  }
}

/** Default deny: a route that does not declare its access rejects every request. */
export function denyUndeclaredRoutes(server: FastifyInstance): void {
  server.addHook('onRequest', (request, reply, done) => {
    if (request.is404 || request.routeOptions.config.access !== undefined) return done();
    sendProblem(reply, problemOf(403, 'forbidden', { detail: 'this route declares no role and scope' })).catch(done);
  });
}

/** Declares the access of all routes that `register` adds, such as those of a plugin. Unless it is public, `register` must enforce it. */
export async function registerWithAccessPolicy(
  server: FastifyInstance,
  access: AccessPolicy | 'public',
  register: (scope: FastifyInstance) => Promise<void>,
): Promise<void> {
  await server.register(async (scope) => {
    scope.addHook('onRoute', (route) => {
      route.config = { ...route.config, access };
    });
    await register(scope);
  });
}

export function checkAccess(
  { needs, scope }: AccessPolicy,
  actor: Pick<Actor, 'name' | 'role' | 'zones'>,
): OperationError | undefined {
  return checkRole(needs, actor) ?? (scope === 'global' ? checkAllZonesAccess(actor) : undefined);
}

/** Converts an access declaration to fields of an OpenAPI operation. */
export function toOpenApiAccessFields(access: Access): object {
  if (access === 'gateway')
    return { security: [{ bearer: [] }], description: "Needs a gateway's credential.", 'x-scope': 'gateway' };
  if (access === 'public') return { 'x-scope': 'public' };
  const { needs, scope } = access;
  return {
    security: [{ bearer: [] }],
    description: `Needs the role \`${needs}\`. Scope \`${scope}\`: ${SCOPES[scope]}.`,
    'x-role': needs,
    'x-scope': scope,
  };
}
