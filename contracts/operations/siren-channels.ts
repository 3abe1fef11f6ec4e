/** Webhook presets that switch a relay instead of posting a body. */
export const RELAY_PRESETS = ['tasmota', 'shelly'] as const;
export type RelayPresetName = (typeof RELAY_PRESETS)[number];

export interface ChannelKind {
  readonly kind: string;
  readonly preset?: string | undefined;
  readonly call?: boolean | undefined;
}

export const isRelayPreset = (preset: string | undefined): preset is RelayPresetName =>
  RELAY_PRESETS.some((name) => name === preset);

/** Whether a webhook with this preset goes to a program that tracks alert state. */
export const isProgramPreset = (preset: string | undefined): boolean =>
  preset === 'standard' || preset === 'home-assistant';

/** Whether the channel carries an on/off state instead of messages. */
export const isSirenChannel = ({ kind, preset }: ChannelKind): boolean => kind === 'mqtt' || isRelayPreset(preset);

/** Whether the channel's test can be a made-up earthquake instead of the plain test message. */
export const offersEarthquakeTest = ({ kind, preset }: ChannelKind): boolean =>
  kind === 'webhook' && isProgramPreset(preset);
