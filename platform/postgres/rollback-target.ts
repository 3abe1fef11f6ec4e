/** The only release that may run on this version's schema. */
export const PREVIOUS_TARGET = { release: '0.7.0', lastMigration: '0089_installation' } as const;

/** The releases that `migrate --to` returns to, newest first. */
export const ROLLBACK_TARGETS = [PREVIOUS_TARGET, { release: '0.6.0', lastMigration: '0080_packed_minutes' }] as const;
export type RollbackTarget = (typeof ROLLBACK_TARGETS)[number];

export const ROLLBACK_RELEASES = ROLLBACK_TARGETS.map(({ release }) => release);

/** Whether the release lacks a migration. Such a migration only expands, and can be undone. */
export const lacksMigration = (target: RollbackTarget, name: string): boolean => name > target.lastMigration;
