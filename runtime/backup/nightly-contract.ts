/** Asks the backup to stop when an alert is raised: people need the embedded database to look at it and acknowledge it. */
export const GIVE_WAY_FLAG = '--give-way';
export const GAVE_WAY_EXIT_CODE = 3;
