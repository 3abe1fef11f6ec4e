import type { StackSettings } from '../settings/settings.ts';
import { findMosquitto } from './start-mosquitto.ts';

/** The stack starts its own broker if Mosquitto is installed and MQTT_URL is not set. */
export function shouldStartBroker(settings: StackSettings): boolean {
  return settings.MQTT_URL === undefined && findMosquitto() !== undefined;
}
