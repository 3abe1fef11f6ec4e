import type { IClientOptions } from 'mqtt';

/**
 * Options for every MQTT client. The write cache holds a Buffer for each 16-bit number, which takes 11 MB, and a PUBACK
 * costs 2 µs with or without it. The cache belongs to the process, so one client that omits this option fills it.
 */
export const MQTT_CLIENT_DEFAULTS = { writeCache: false } as const satisfies IClientOptions;
