import { ok, problem, type Finding } from './finding.ts';

/**
 * Checks that the registry version in Redis matches the database.
 * @param projected version in Redis; null if there is none
 */
export function checkProjection(projected: string | null, version: string): Finding {
  if (projected === version)
    return ok('projection', `the device and rule registry in Redis is up to date (version ${version})`);
  const known = projected === null ? 'no registry' : `the registry at version ${projected}`;
  const isAhead = projected !== null && BigInt(projected) > BigInt(version);
  return problem(
    'projection',
    `Redis has ${known}, but the database has version ${version}`,
    isAhead
      ? 'the database was restored to an older state, or is a different one: a worker that reaches both rebuilds the registry in Redis'
      : 'start a worker if none is running, or check its log for database errors',
  );
}
