import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { MetricStep, WaveformSample } from '../../../core/alerts/waveform.ts';

/** A time range in Unix milliseconds; `toMs` is exclusive. */
export interface TimeSpanMs {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface ArrivalCounts {
  readonly readings: number;
  /** Number of readings that arrived in time to cause a trigger. */
  readonly timely: number;
}

/** Time span read per statement: a few thousand readings at 100 Hz. */
const SPAN_MS = 15_000;
const MAX_STATEMENTS = 20;

const NAMED = `readings r JOIN metrics m ON m.device_id = r.device_id AND m.metric_id = r.metric_id
  WHERE r.device_id = $1 AND m.name = ANY($2)`;
const WITHIN = `r.time >= to_timestamp($3::float8 / 1000) AND r.time < to_timestamp($4::float8 / 1000)`;

/**
 * Reads a device's stored readings for evidence. Uses small statements, each followed by an equally long pause, because
 * the embedded database has one session and storing readings has priority.
 */
export class EvidenceReader {
  readonly #database: Pool;

  constructor(database: Pool) {
    this.#database = database;
  }

  /** Aggregates readings into steps of `stepMs`, counted from the start of the span. */
  async readSteps(
    device: string,
    metrics: readonly string[],
    { fromMs, toMs }: TimeSpanMs,
    stepMs: number,
  ): Promise<readonly MetricStep[]> {
    const spanMs = Math.ceil(Math.max(SPAN_MS, (toMs - fromMs) / MAX_STATEMENTS) / stepMs) * stepMs;
    const steps: MetricStep[] = [];
    for (let partMs = fromMs; partMs < toMs; partMs += spanMs) {
      steps.push(
        ...(await this.#read<MetricStep>(
          `SELECT m.name AS metric, floor((extract(epoch FROM r.time)::float8 * 1000 - $5) / $6)::integer AS step,
             min(r.value) AS min, max(r.value) AS max, sum(r.value) AS sum, count(*)::integer AS count
           FROM ${NAMED} AND ${WITHIN} AND r.value IS NOT NULL GROUP BY 1, 2`,
          [device, metrics, partMs, Math.min(toMs, partMs + spanMs), fromMs, stepMs],
        )),
      );
    }
    return steps;
  }

  async readSamples(device: string, metric: string, { fromMs, toMs }: TimeSpanMs): Promise<readonly WaveformSample[]> {
    return await this.#read<WaveformSample>(
      `SELECT m.name AS metric, extract(epoch FROM r.time)::float8 * 1000 AS ms, r.value
       FROM ${NAMED} AND ${WITHIN} AND r.value IS NOT NULL ORDER BY r.time LIMIT 10000`,
      [device, [metric], fromMs, toMs],
    );
  }

  /**
   * Counts a device's readings in the span.
   * @param maxAgeS readings older than this on arrival are not timely
   */
  async readPresence(
    device: string,
    metrics: readonly string[],
    { fromMs, toMs }: TimeSpanMs,
    maxAgeS: number,
  ): Promise<ArrivalCounts> {
    const [presence] = await this.#read<ArrivalCounts>(
      `SELECT count(*)::integer AS readings,
         (count(*) FILTER (WHERE NOT r.late AND NOT r.held AND r.received_at - r.time < $5 * interval '1 second'))::integer AS timely
       FROM ${NAMED} AND ${WITHIN}`,
      [device, metrics, fromMs, toMs, maxAgeS],
    );
    return presence ?? { readings: 0, timely: 0 };
  }

  /** Returns the time of the newest reading before `beforeMs` (Unix milliseconds), or undefined if there is none. */
  async readLastMs(device: string, metrics: readonly string[], beforeMs: number): Promise<number | undefined> {
    const [last] = await this.#read<{ readonly ms: number }>(
      `SELECT extract(epoch FROM newest.time)::float8 * 1000 AS ms
       FROM metrics m CROSS JOIN LATERAL (
         SELECT r.time FROM readings r WHERE r.device_id = m.device_id AND r.metric_id = m.metric_id
           AND r.time < to_timestamp($3::float8 / 1000) ORDER BY r.time DESC LIMIT 1) newest
       WHERE m.device_id = $1 AND m.name = ANY($2) ORDER BY newest.time DESC LIMIT 1`,
      [device, metrics, beforeMs],
    );
    return last?.ms;
  }

  /**
   * Returns the mean interval in milliseconds between the readings just before `beforeMs`, or undefined if there are
   * fewer than two.
   */
  async readPeriodMs(device: string, metric: string, beforeMs: number): Promise<number | undefined> {
    const [period] = await this.#read<{ readonly ms: number | null }>(
      `SELECT extract(epoch FROM max(newest.time) - min(newest.time))::float8 * 1000 / nullif(count(*) - 1, 0) AS ms
       FROM metrics m CROSS JOIN LATERAL (
         SELECT r.time FROM readings r WHERE r.device_id = m.device_id AND r.metric_id = m.metric_id
           AND r.time <= to_timestamp($3::float8 / 1000) ORDER BY r.time DESC LIMIT 20) newest
       WHERE m.device_id = $1 AND m.name = $2`,
      [device, metric, beforeMs],
    );
    return period?.ms ?? undefined;
  }

  async #read<Row extends object>(sql: string, parameters: readonly unknown[]): Promise<readonly Row[]> {
    const startedMs = performance.now();
    const { rows } = await this.#database.query<Row>(sql, [...parameters]);
    await delay(performance.now() - startedMs);
    return rows;
  }
}
