/**
 * Grace period in which a replaced refresh token still returns its successor, for concurrent tabs and lost responses.
 */
export const REFRESH_TOKEN_GRACE_MS = 30_000;
/** More rotations than can occur within the grace period; older timestamps are not needed. */
const MAX_TRACKED_ROTATIONS = 64;

/** Rotation state of a session's refresh tokens. Each token carries its generation number. */
export interface RefreshTokenState {
  readonly generation: number;
  /** When each earlier token was replaced, newest first, in Unix milliseconds. */
  readonly replacedAtMs: readonly number[];
}

export type TokenRotationDecision =
  /** The current token was used and is replaced by the next generation. */
  | { readonly kind: 'rotated'; readonly state: RefreshTokenState }
  /** A token within its grace period was used; the client gets the current one. */
  | { readonly kind: 'repeated' }
  /** A token was reused after its grace period, which indicates theft. */
  | { readonly kind: 'stolen' };

export function decideTokenRotation(state: RefreshTokenState, used: number, nowMs: number): TokenRotationDecision {
  if (used === state.generation) {
    const replacedAtMs = [nowMs, ...state.replacedAtMs.filter((at) => at >= nowMs - REFRESH_TOKEN_GRACE_MS)];
    return {
      kind: 'rotated',
      state: { generation: state.generation + 1, replacedAtMs: replacedAtMs.slice(0, MAX_TRACKED_ROTATIONS) },
    };
  }
  const replacedAtMs = state.replacedAtMs[state.generation - 1 - used];
  // A replacement time in the future (the clock was set back) counts as within the grace period.
  return replacedAtMs !== undefined && nowMs - replacedAtMs <= REFRESH_TOKEN_GRACE_MS
    ? { kind: 'repeated' }
    : { kind: 'stolen' };
}
