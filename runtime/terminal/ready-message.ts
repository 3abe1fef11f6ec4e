import { relative } from 'node:path';
import type { StartedRun } from '../platform-run.ts';
import type { StackSettings } from '../settings/settings.ts';
import { formatGatewayLines } from './gateway-lines.ts';

const ACCESS_NOTES = {
  everything: '',
  earthquakes: '  (without a token: earthquakes only, no device data)',
  nothing: '  (token required)',
} as const;

function describeDemo(demo: StartedRun['demo']): string {
  if ('skippedBecause' in demo) return `off (${demo.skippedBecause})`;
  const earthquake = demo.hasEarthquakes ? ', and an earthquake in 15 s' : '';
  return `12 simulated sensors${earthquake}; "telltale demo remove" deletes the demo`;
}

export function formatReadyMessage(
  settings: StackSettings,
  run: StartedRun,
  mqttUrl: string | undefined,
  isTerminal: boolean,
): string {
  const { TELLTALE_DEV_LAN_HOST: lanHost, TELLTALE_DEV_DIR: folder } = settings;
  const onLan = (url: string): string => url.replace('//127.0.0.1:', `//${lanHost ?? '127.0.0.1'}:`);
  const broker = settings.MQTT_URL === undefined && mqttUrl !== undefined ? onLan(mqttUrl) : mqttUrl;
  const admin = Object.values(settings.services).map(({ adminPort }) => `http://127.0.0.1:${adminPort}/metrics`);
  const fromHere = relative(process.cwd(), folder);
  const shownFolder = fromHere === '' || fromHere.startsWith('..') ? folder : fromHere;
  const { anonymous, tokens } = run.access;
  const residents = {
    on: run.publicPage.url,
    demo: `${run.publicPage.url}  (simulated earthquakes only)`,
    off: 'private; switch the page on in the console under Settings, Public page',
  }[run.publicPage.mode];
  return [
    '',
    'Telltale is ready.',
    `  telemetry  POST ${onLan(run.ingestUrl)}/v1/telemetry`,
    broker === undefined ? '  no MQTT: install Mosquitto, or set MQTT_URL' : `  MQTT       ${broker}`,
    ...(run.gateway === undefined ? [] : formatGatewayLines(run.gateway, run.origin, isTerminal)),
    `  alerts     ${onLan(run.alertsUrl)}${ACCESS_NOTES[anonymous]}`,
    `  residents  ${residents}`,
    `  metrics    ${admin.join('  ')}`,
    `  logs       ${shownFolder}/logs`,
    `  demo       ${describeDemo(run.demo)}`,
    ...(anonymous === 'everything' || tokens !== undefined
      ? []
      : [
          `Warning: the console gets no live alerts until TELLTALE_BROADCASTER_JWKS_PATH includes the key in ${shownFolder}/tokens/jwks.json.`,
        ]),
    'Ctrl-C stops everything.',
    '',
    ...(run.welcome === undefined ? ['If you cannot sign in, "telltale accounts link" prints a sign-in link.'] : []),
    `Console  ${run.welcome ?? run.origin}`,
    '',
  ].join('\n');
}
