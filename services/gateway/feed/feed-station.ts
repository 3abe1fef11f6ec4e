/** Turns the records of one public station into series, and measures its delay. */
import type { HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { LOWER_BOUND_METRIC, reachesFullScale } from '../../../core/seismology/clipping.ts';
import { StationAligner, type Axis, type RecordDrop } from '../../../core/seismology/station-aligner.ts';
import type { PublicStation } from '../../../platform/fdsn/find-stations.ts';
import { decodeSamples } from '../../../platform/seismic-files/decode-samples.ts';
import { parseGroundMotionUnit } from '../../../platform/seismic-files/ground-motion-unit.ts';
import { describeRateConflict, findSampleConflict } from '../../../platform/seismic-files/metadata-conflicts.ts';
import type { RecordHeader } from '../../../platform/seismic-files/record-header.ts';
import type { ChannelEpoch } from '../../../platform/seismic-files/station-xml.ts';
import { toCompactSeries } from '../forward/series.ts';
import type { Series } from '../queue/entry.ts';
import type { DropCode } from '../sources/drop-codes.ts';

/** The message continues the sentence "a record of the channel …". */
type Drop = readonly [code: DropCode, message: string];

const ALIGNER_DROPS: Readonly<Record<RecordDrop, Drop>> = {
  repeated: ['repeat', 'was received twice'],
  late: ['late', 'came after the other axes had been sent without it'],
  future: ['in_future', "is dated in the future. Check the station's clock"],
  old: ['too_old', 'is over a minute old'],
  rate: ['conflict', 'has another sample rate than the station service lists'],
};
const DELAY_WINDOW_S = 300;
/** With a wrong gain, the quieter records between the impossible ones are just as wrong. */
const SAMPLE_CONFLICT_US = 3600e6;

interface SampleConflict {
  readonly text: string;
  readonly epoch: ChannelEpoch;
  readonly untilUs: number;
}

/** Unlike an optimised `map`, this returns a packed array, from which later steps read without allocating. */
function scaleCounts(counts: readonly number[], scale: number): number[] {
  const samples = counts.slice();
  for (let at = 0; at < counts.length; at += 1) samples[at] = (counts[at] ?? NaN) * scale;
  return samples;
}

export class FeedStation {
  sensor: PublicStation;
  dueUs = Infinity;
  readonly #aligner: StationAligner;
  readonly #axes: readonly Axis[];
  /** By channel, if its latest record has another rate than the listed one. */
  readonly #rateConflicts = new Map<string, string>();
  readonly #sampleConflicts = new Map<string, SampleConflict>();
  #values: HeardSensor['values'] = [];
  #lastSeenS: number | null = null;
  #timingQuality: number | undefined;
  #delay = { meanS: 0, weightS: 0 };

  constructor(sensor: PublicStation) {
    const { quantity, rateHz } = sensor.main;
    this.sensor = sensor;
    this.#axes = (['x', 'y', 'z'] as const).filter((axis) => sensor.axes[axis]);
    this.#aligner = new StationAligner({ quantity, rateHz, axes: this.#axes });
  }

  get suspension(): string | undefined {
    const [rate] = this.#rateConflicts.values();
    const [samples] = this.#sampleConflicts.values();
    return this.sensor.conflict ?? rate ?? samples?.text;
  }

  add(header: RecordHeader, record: Buffer, arrivedUs: number): Drop | undefined {
    const { channel, startUs, rateHz } = header;
    const axis = this.#axes.find((each) => this.sensor.axes[each]?.id === channel);
    const epoch = axis && this.sensor.axes[axis]?.epoch;
    if (axis === undefined || epoch === undefined || header.samples === 0) return undefined;
    this.#lastSeenS = arrivedUs / 1e6;
    this.#timingQuality = header.timingQuality;
    if (header.isCalibration) return ['calibration', 'is flagged as a calibration signal'];
    if (header.isTimeQuestionable) return ['bad_timing', 'is flagged as having a questionable time'];
    const counts = decodeSamples(header, record);
    if (!counts.ok) return ['malformed', counts.error];
    this.#checkSamples(epoch, counts.value, arrivedUs);
    const { inputUnit, sensitivity = NaN } = epoch;
    const scale = (parseGroundMotionUnit(inputUnit)?.toSi ?? NaN) / sensitivity;
    const samples = scaleCounts(counts.value, scale);
    const isClipped = header.isClipped || reachesFullScale(counts.value);
    const drop = this.#aligner.add({ axis, startUs, rateHz, samples, arrivedUs, isClipped });
    // Axes are aligned sample by sample, so the aligner tolerates less than a backtest does.
    if (drop === 'rate')
      this.#rateConflicts.set(channel, `${channel} ${describeRateConflict(this.sensor.main.rateHz, rateHz)}`);
    else if (drop === undefined) this.#rateConflicts.delete(channel);
    return drop && ALIGNER_DROPS[drop];
  }

  #checkSamples(epoch: ChannelEpoch, counts: readonly number[], nowUs: number): void {
    const { channel, sensitivity, inputUnit } = epoch;
    const conflict = findSampleConflict(epoch, counts);
    if (conflict !== undefined) {
      this.#sampleConflicts.set(channel, {
        text: `${channel} ${conflict}`,
        epoch,
        untilUs: nowUs + SAMPLE_CONFLICT_US,
      });
      return;
    }
    const known = this.#sampleConflicts.get(channel);
    if (known === undefined) return;
    const isCorrected = known.epoch.sensitivity !== sensitivity || known.epoch.inputUnit !== inputUnit;
    if (isCorrected || nowUs >= known.untilUs) this.#sampleConflicts.delete(channel);
  }

  /** Returns the series of each pack that is due. A suspended station's are discarded. */
  release(nowUs: number): Series[][] {
    const released = this.#aligner.release(nowUs);
    this.dueUs = this.#aligner.dueUs;
    if (this.suspension !== undefined) return [];
    return released.map(({ startUs, periodUs, channels, isLowerBound }) => {
      const spanUs = ((channels[0]?.samples.length ?? 1) - 1) * periodUs;
      const spanS = (spanUs + periodUs) / 1e6;
      const delay = this.#delay;
      delay.weightS = Math.min(delay.weightS, DELAY_WINDOW_S) + spanS;
      delay.meanS += (((nowUs - startUs - spanUs / 2) / 1e6 - delay.meanS) * spanS) / delay.weightS;
      this.#values = channels.map(({ metric, unit, samples }) => ({ metric, unit, value: samples.at(-1) ?? 0 }));
      const series = channels.map(({ metric, unit, samples }) =>
        toCompactSeries(metric, unit, startUs, periodUs, samples),
      );
      const marker = { n: LOWER_BOUND_METRIC, u: null, t: Math.round(startUs + spanUs), v: 1 };
      return isLowerBound ? [...series, marker] : series;
    });
  }

  describe(): HeardSensor {
    const { id, position, main, axes } = this.sensor;
    const { meanS, weightS } = this.#delay;
    return {
      sensor: id,
      source: 'seedlink',
      name: null,
      product: `${main.id.slice(id.length + 1, -1).replace(/^\./, '')}, ${main.rateHz} Hz`,
      last_seen: this.#lastSeenS,
      values: this.#values,
      station: {
        lat: position.lat,
        lon: position.lon,
        delay_s: weightS === 0 ? null : Math.max(0, Math.round(meanS * 10) / 10),
        timing_quality: this.#timingQuality ?? null,
        stalled: this.#aligner.stalledAxes.flatMap((axis) => axes[axis]?.id ?? []),
        suspended: this.suspension?.slice(0, 300) ?? null,
      },
    };
  }
}
