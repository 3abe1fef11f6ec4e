import type { Command } from 'commander';

export const GATEWAY_RUN_DESCRIPTION =
  'read off-the-shelf sensors and sign for those that are adopted, until Ctrl-C; options are saved for the next start';

/** A restart cannot help after the last two, so deploy/systemd does not try. */
export const GATEWAY_EXIT_CODES = { failure: 1, usage: 2, refused: 3 } as const;

/** The value that removes a saved setting. */
export const UNSET = 'none';

const OPTIONS = {
  url: ['--url <url>', "the console's address, or several separated by commas"],
  token: ['--token <token>', 'one-time token from the console; or TELLTALE_GATEWAY_TOKEN'],
  data: ['--data <directory>', 'for keys and the queue; or TELLTALE_GATEWAY_DATA (default: ~/.telltale-gateway)'],
  mqtt: [
    '--mqtt <url>',
    `the sensors' broker, mqtt://host or mqtts://host; "${UNSET}" removes this or any other setting`,
  ],
  mqttUser: ['--mqtt-user <name>', "the broker's login"],
  mqttPassword: ['--mqtt-password <password>', 'its password; or TELLTALE_GATEWAY_MQTT_PASSWORD'],
  mqttPasswordFile: ['--mqtt-password-file <file>', 'a file with the password'],
  mqttCa: ['--mqtt-ca <file>', "PEM file with the CA of the broker's certificate"],
  topics: ['--topics <filters>', 'further MQTT topics to show in the console, separated by commas'],
  discoveryPrefix: ['--discovery-prefix <prefix>', 'of Home Assistant discovery (default: homeassistant)'],
  mappings: ['--mappings <file>', 'JSON file with field mappings for other formats'],
  shakePort: ['--shake-port <port>', 'UDP port for Raspberry Shakes, usually 8888'],
  webhookPort: ['--webhook-port <port>', 'HTTP port for webhooks; needs a secret'],
  webhookSecretFile: [
    '--webhook-secret-file <file>',
    'bearer token that webhooks must send; or TELLTALE_GATEWAY_WEBHOOK_SECRET',
  ],
  seedlink: ['--seedlink <address>', 'a SeedLink server, host[:port] or seedlinks://host for TLS; can be repeated'],
  fdsn: ['--fdsn <url>', "the FDSN service with its stations' positions and gains; can be repeated"],
  stations: ['--stations <codes>', 'offer only these stations, such as NC.*,CE.58360; can be repeated'],
  near: ['--near <lat,lon[,km]>', 'offer only the stations around this position (default: 100 km)'],
  listen: ['--listen <address>', 'address of the UDP and webhook ports (default: 0.0.0.0)'],
  queueMb: [
    '--queue-mb <size>',
    'size limit of the queue; beyond it the oldest readings are discarded (default: 1000)',
  ],
  ingestUrl: [
    '--ingest-url <url>',
    'where to send readings, if not to the address that the platform names; several are separated by commas',
  ],
  metricsPort: ['--metrics-port <port>', 'serve /metrics, /healthz and /readyz'],
  metricsHost: ['--metrics-host <address>', 'address of that port (default: 127.0.0.1)'],
} as const;

export type GatewayOptions = { readonly [Name in keyof typeof OPTIONS]?: string | undefined } & {
  readonly setupOnly?: boolean;
  readonly json?: boolean;
};

export const flagOf = (name: keyof typeof OPTIONS): string => OPTIONS[name][0].replace(/ .*/, '');

const append = (value: string, previous?: string): string => (previous ? `${previous},${value}` : value);

/** Shared by the gateway's own entry point and the command line's help. */
export function addGatewayOptions(command: Command): Command {
  for (const [flags, description] of Object.values(OPTIONS)) {
    if (description.endsWith('can be repeated')) command.option(flags, description, append);
    else command.option(flags, description);
  }
  return command.option('--setup-only', 'enrol, save the options and exit, such as before starting a service');
}
