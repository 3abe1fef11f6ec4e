/** Raspberry Shake datagrams: `{'ENZ', <Unix time of the first sample>, <count>, …}`. */
import type { SHAKE_MODELS } from './decoder.ts';
import { dropMessage, quote, type Source } from './source.ts';

const SOURCE = 'raspberry-shake';
const HEADER = /^\{\s*['"]([A-Z0-9]{3})['"]\s*,\s*(\d{1,12}(?:\.\d{1,9})?)\s*,/;
const COUNT = /^\s*-?\d{1,10}\s*$/;
/** A Shake sends 25 or 50. */
const MAX_SAMPLES = 250;

interface Channel {
  readonly metric: string;
  readonly unit: string;
  /** Counts per unit, from the maker's specifications (±10 %). */
  readonly gain: number;
  readonly rateHz: number;
}

const geophone = (gain: number, axis = 'z', rateHz = 100): Channel => ({
  metric: `vel_${axis}`,
  unit: 'm/s',
  gain,
  rateHz,
});
const accelerometer = (gain: number, axis: string): Channel => ({
  metric: `acc_${axis}`,
  unit: 'm/s2',
  gain,
  rateHz: 100,
});
/** Only the oldest boards send `SHZ`, so the channel implies the gain. */
const shake1D = (gain: number) => ({ EHZ: geophone(gain), SHZ: geophone(4.69e8, 'z', 50) });
const shake3D = (gain: number) => ({ EHE: geophone(gain, 'x'), EHN: geophone(gain, 'y'), EHZ: geophone(gain) });
const shake4D = (velocityGain: number, gain: number) => ({
  EHZ: geophone(velocityGain),
  ENE: accelerometer(gain, 'x'),
  ENN: accelerometer(gain, 'y'),
  ENZ: accelerometer(gain, 'z'),
});
const BOOM = { HDF: { metric: 'infrasound', unit: 'Pa', gain: 56_000, rateHz: 100 } };

const CHANNELS_BY_MODEL: Readonly<Record<(typeof SHAKE_MODELS)[number], Readonly<Record<string, Channel>>>> = {
  RS1D: shake1D(3.9965e8),
  'RS1D-V6': shake1D(3.81e8),
  RS3D: shake3D(3.6e8),
  'RS3D-V3': shake3D(3.53e8),
  RS4D: shake4D(3.9965e8, 384_500),
  'RS4D-V5': shake4D(3.36e8, 387_000),
  'RS4D-V4': shake4D(4.05e8, 396_000),
  RBOOM: BOOM,
  'RS&BOOM': { ...shake1D(3.9965e8), ...BOOM },
};

/** Reduces `RS4D-V5`, `rs4d v5` and `4D V5` to one spelling. */
const modelKey = (model: string): string =>
  model
    .toUpperCase()
    .replace(/[^A-Z0-9]/g, '')
    .replace(/^RS(?=\d)|^R(?=BOOM)/, '');
const MODELS = new Map(Object.entries(CHANNELS_BY_MODEL).map(([model, channels]) => [modelKey(model), channels]));

/** The id under which a sender without settings is offered. */
export function offeredShakeId(address: string): string {
  return `shake-${address}`;
}

export const decodeRaspberryShake: Source = ({ path, text, from }, { settings }) => {
  if (!path.startsWith('udp')) return undefined;
  const body = text.trim();
  const header = HEADER.exec(body);
  if (header === null || !body.endsWith('}'))
    return dropMessage(SOURCE, 'malformed', 'The datagram is cut off, or is not from a Raspberry Shake.');
  const counts = body.slice(header[0].length, -1).split(',', MAX_SAMPLES + 1);
  if (counts.length > MAX_SAMPLES)
    return dropMessage(SOURCE, 'too_large', `The datagram has more than ${MAX_SAMPLES} samples.`);
  if (from === undefined) return dropMessage(SOURCE, 'malformed', 'The datagram has no sender address.');
  // A dual-stack socket reports IPv4 senders as IPv6.
  const address = from.replace(/^::ffff:(?=\d+\.)/i, '');
  const key = [from, address].find((each) => Object.hasOwn(settings.shakes ?? {}, each));
  const shake = key === undefined ? undefined : settings.shakes?.[key];
  const [, name = '', time] = header;
  const channels = shake && MODELS.get(modelKey(shake.model));
  if (shake === undefined || channels === undefined) {
    const fault = shake === undefined ? 'has no model yet' : `has the unknown model ${quote(shake.model)}`;
    const models = Object.keys(CHANNELS_BY_MODEL).join(', ');
    return {
      ...dropMessage(SOURCE, 'not_configured', `The Shake at ${quote(address)} ${fault}. Choose one of ${models}.`),
      reports: [{ hardwareId: shake?.device ?? offeredShakeId(address), address, needs: 'model' }],
    };
  }
  const report = { hardwareId: shake.device, model: shake.model, address };
  const channel = channels[name];
  if (channel === undefined) {
    const reason = `The model ${quote(shake.model)} has no channel ${name}. Check the model of this Shake.`;
    return { ...dropMessage(SOURCE, 'not_understood', reason), reports: [report] };
  }
  const { metric, unit, gain, rateHz } = channel;
  const samples = counts.map((count) => (COUNT.test(count) ? Number(count) / gain : NaN));
  const waveform = { metric, unit, time: Number(time), rateHz, samples };
  return { source: SOURCE, reports: [{ ...report, waveform }], dropped: [] };
};
