import { DatabaseError } from 'pg';
import { explainTimeout, TIMEOUT_ADVICE } from '../platform/lifecycle/explain-timeout.ts';
import { lacksMigration } from '../platform/postgres/missing-migration.ts';

/** SQLSTATE class 28: invalid authorisation (wrong role or password). */
const AUTHENTICATION_FAILED = /^28/;
const NO_DATABASE = '3D000';

/** Turns an error into a one-line message for the user, with a suggested fix if one is known. */
export function explainFailure(error: unknown): string {
  if (error instanceof DatabaseError) return explainDatabase(error);
  if (!(error instanceof Error)) return String(error);
  const code = 'code' in error ? error.code : undefined;
  if (code === 'ECONNREFUSED' || code === 'ENOTFOUND' || code === 'ETIMEDOUT' || code === 'EHOSTUNREACH') {
    return `cannot reach the database (${errorMessageOf(error)}): check DATABASE_URL and that the server is running, or run "telltale doctor"`;
  }
  const timeout = explainTimeout(error);
  if (timeout !== undefined) return `${timeout}: ${TIMEOUT_ADVICE}`;
  const certificate = explainCertificateError(error);
  if (certificate !== undefined)
    return `the certificate of the database is not trusted (${error.message}): ${certificate}`;
  return error.message;
}

/** OpenSSL error codes for certificates that are not signed by a trusted CA. */
const UNTRUSTED_CERTIFICATE =
  /^(DEPTH_ZERO_SELF_SIGNED_CERT|SELF_SIGNED_CERT_IN_CHAIN|UNABLE_TO_(VERIFY_LEAF_SIGNATURE|GET_ISSUER_CERT.*))$/;

/**
 * Returns the fix for an untrusted database certificate, or undefined for other errors. Unlike `psql`, node-postgres
 * verifies the certificate with `sslmode=require`.
 */
export function explainCertificateError(error: unknown): string | undefined {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (!UNTRUSTED_CERTIFICATE.test(code)) return undefined;
  return 'add its CA certificate to DATABASE_URL with sslmode=verify-full&sslrootcert=<file>; or encrypt without verification, as psql does, with uselibpqcompat=true&sslmode=require';
}

function explainDatabase(error: DatabaseError): string {
  const { code = '' } = error;
  if (AUTHENTICATION_FAILED.test(code)) return `database authentication failed (${error.message}): check DATABASE_URL`;
  if (code === NO_DATABASE) return `${error.message}: check DATABASE_URL, or create it`;
  if (lacksMigration(error)) {
    return `the database schema does not match this version (${error.message}): run "telltale migrate"`;
  }
  return `database error: ${error.message}`;
}

/** Returns the error's message. An AggregateError from trying several addresses has none, so its causes are joined. */
export function errorMessageOf(error: Error): string {
  if (error.message !== '') return error.message;
  return error instanceof AggregateError
    ? error.errors.map((each) => (each instanceof Error ? each.message : String(each))).join(', ')
    : error.name;
}
