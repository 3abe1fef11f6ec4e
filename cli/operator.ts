import { hostname, userInfo } from 'node:os';
import { createLocalOperator, type Actor } from '../control/actor.ts';

/**
 * The actor recorded in the audit log for a command.
 * @param handle defaults to the operating system username
 */
export function localOperator(handle = accountName()): Actor {
  return createLocalOperator(handle, hostname());
}

/** Falls back to the numeric uid, because a container user may have no passwd entry. */
function accountName(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.() ?? 'unknown');
  }
}
