/** An old refresh token still answers its successor for this long: two tabs, or a reply that got lost. */
export const REFRESH_GRACE_MS = 30_000;
/** More rotations than happen within the grace; older ones need no time of their own. */
const MOST_KEPT = 64;

/** Where the refresh tokens of a session stand. Each token has the number of its generation. */
export interface RefreshState {
  /** Of the newest token. */
  readonly generation: number;
  /** When the tokens before the newest were replaced, the newest first; Unix milliseconds. */
  readonly replacedAtMs: readonly number[];
}

export type RefreshDecision =
  /** The newest token was used: the next one takes its place. */
  | { readonly kind: 'rotated'; readonly state: RefreshState }
  /** A token was used that has just been replaced: it gets the newest one. */
  | { readonly kind: 'repeated' }
  /** A token was used that was replaced long ago: somebody else has it. */
  | { readonly kind: 'stolen' };

export function decideRefresh(state: RefreshState, used: number, nowMs: number): RefreshDecision {
  if (used === state.generation) {
    const replacedAtMs = [nowMs, ...state.replacedAtMs.filter((at) => at >= nowMs - REFRESH_GRACE_MS)];
    return {
      kind: 'rotated',
      state: { generation: state.generation + 1, replacedAtMs: replacedAtMs.slice(0, MOST_KEPT) },
    };
  }
  const replacedAtMs = state.replacedAtMs[state.generation - 1 - used];
  // A clock that was set back makes a replacement lie in the future: it is as good as new.
  return replacedAtMs !== undefined && nowMs - replacedAtMs <= REFRESH_GRACE_MS
    ? { kind: 'repeated' }
    : { kind: 'stolen' };
}
