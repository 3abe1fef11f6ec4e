/** The previous release: the only one that may run on this version's schema, and to which it can be rolled back. */
export const ROLLBACK_RELEASE = '0.6.0';

/** That release's last migration. */
export const LAST_RELEASED_MIGRATION = '0080_packed_minutes';

/** Whether the previous release lacks a migration. Such a migration only expands, and can be undone. */
export const isNewMigration = (name: string): boolean => name > LAST_RELEASED_MIGRATION;
