/** What `telltale start` tells its services, so that an admin can finish the set-up in the browser. */
import { z } from 'zod';

/** Not a setting: only the supervisor sets it. */
const VARIABLE = 'STARTED_BY_TELLTALE';

/** Makes the supervisor read its settings file again, and restart everything. */
export const RESTART_SIGNAL = 'SIGUSR2';

const supervisorSchema = z.object({
  pid: z.int(),
  dataFolder: z.string(),
  lanHost: z.string().optional(),
  /** The setting that decides on LAN access, if the console may not. */
  lanOverride: z.string().optional(),
  /** Ports of the installation on this machine. */
  localPorts: z.array(z.int()),
  /** Ports of Redis and PostgreSQL if they are external, and so may be at any address. */
  storePorts: z.array(z.int()),
});
export type Supervisor = z.infer<typeof supervisorSchema>;

export function supervisorEnvironment(supervisor: Supervisor | undefined): NodeJS.ProcessEnv {
  return { [VARIABLE]: supervisor && JSON.stringify(supervisor) };
}

/** Undefined in a service that `telltale start` has not started. */
export function readSupervisor(): Supervisor | undefined {
  const text = process.env[VARIABLE];
  return text === undefined ? undefined : supervisorSchema.parse(JSON.parse(text));
}
