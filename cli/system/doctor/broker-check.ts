import { probeBroker } from '../../../platform/mqtt/probe-broker.ts';
import type { StoreUrls } from '../../stores/find-stores.ts';
import { ok, problem, type Finding } from './finding.ts';

const TIMEOUT_MS = 4000;

export async function checkBroker({ mqttUrl, running }: StoreUrls): Promise<readonly Finding[]> {
  if (mqttUrl === undefined) return [ok('broker', 'no MQTT broker is set (MQTT_URL): devices send over HTTP')];
  const { host } = new URL(mqttUrl);
  const result = await probeBroker(mqttUrl, TIMEOUT_MS);
  switch (result.is) {
    case 'connected':
      return [ok('broker', `the broker at ${host} accepts the login`)];
    case 'refused':
      // For the local platform only the broker's address is known, not ingest's credentials, so a rejected login is
      // expected.
      if (running !== undefined && running.mqtt_url === mqttUrl)
        return [ok('broker', `the broker at ${host} is reachable`)];
      return [
        problem(
          'broker',
          `the broker at ${host} rejected the credentials in MQTT_URL: ${result.why}`,
          'correct user and password in MQTT_URL, or regenerate the logins with "telltale broker-logins"',
        ),
      ];
    case 'away':
      return [
        problem(
          'broker',
          `the broker at ${host} is unreachable: ${result.why}`,
          'start it, or correct MQTT_URL; HTTP ingest is not affected',
        ),
      ];
  }
}
