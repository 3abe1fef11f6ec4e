/** What each of the demo's sensors measures. Outside its incidents, every value stays within the demo's limits. */
import type { DemoSensorId } from '../../core/demo/demo-sensors.ts';
import type { MetricFormat } from '../pack.ts';
import { ALWAYS_ZERO, counting, cycle, daily, draining, pulse, type Curve } from './curves.ts';

/** A spell beyond a limit, which only the history has. */
export interface Incident {
  /** From its start to the end of the history. */
  readonly hoursAgo: number;
  readonly minutes: number;
  readonly peak: number;
}

export interface SensorMetric {
  readonly name: string;
  readonly format: MetricFormat;
  readonly decimals: number;
  readonly curve: Curve;
  readonly incident?: Incident;
}

function measured(name: string, unit: string, decimals: number, curve: Curve): SensorMetric {
  return { name, format: { kind: 'number', unit }, decimals, curve };
}

function onOff(name: string, curve: Curve): SensorMetric {
  return { name, format: { kind: 'boolean' }, decimals: 0, curve };
}

function worded(name: string, texts: readonly string[], curve: Curve): SensorMetric {
  return { name, format: { kind: 'text', texts }, decimals: 0, curve };
}

const temperature = (curve: Curve) => measured('temperature', 'Cel', 1, curve);
const humidity = (curve: Curve) => measured('humidity', '%RH', 0, curve);
// Not `battery` or `level`: a user's rule in volts or metres would be refused while only the demo sends that name.
const battery = (periodHours: number) => measured('battery_level', '/100', 0, draining(98, 55, periodHours));
const fillLevel = (curve: Curve) => measured('fill_level', '/100', 1, curve);
const LOCAL_NOON_UTC = 12 + new Date(0).getTimezoneOffset() / 60;
const whileWatering = (value: number) => pulse(value, 40, 240);

export const SENSOR_METRICS: Readonly<Record<DemoSensorId, readonly SensorMetric[]>> = {
  'demo-51-fridge': [temperature(cycle(3, 5, 170)), onOff('door', ALWAYS_ZERO)],
  'demo-52-tank': [
    { ...fillLevel(cycle(55, 90, 700)), incident: { hoursAgo: 4, minutes: 110, peak: 12 } },
    temperature(daily(8, 12, 17)),
    measured('water_total', 'l', 0, counting(14, 0.9, LOCAL_NOON_UTC)),
    battery(410),
  ],
  'demo-53-server-room': [
    { ...temperature(daily(21, 24, 14)), incident: { hoursAgo: 7, minutes: 80, peak: 33 } },
    humidity(daily(38, 45, 4)),
    measured('power', 'W', 0, daily(2400, 3100, 13)),
    worded('ups', ['On mains', 'Self-test'], pulse(1, 5, 720)),
  ],
  'demo-54-office': [
    temperature(daily(19, 23, 15)),
    humidity(daily(40, 50, 6)),
    measured('co2', 'ppm', 0, daily(430, 920, 14)),
    battery(530),
  ],
  'demo-55-front-door': [onOff('door', pulse(1, 2, 47)), battery(610)],
  'demo-56-cold-room': [temperature(cycle(2.8, 4.6, 200)), humidity(cycle(60, 68, 310)), onOff('door', ALWAYS_ZERO)],
  'demo-57-freezer': [
    { ...temperature(cycle(-21, -18.5, 230)), incident: { hoursAgo: 19, minutes: 70, peak: -11 } },
    onOff('door', ALWAYS_ZERO),
    battery(470),
  ],
  'demo-58-basement': [
    temperature(daily(14, 15.5, 18)),
    humidity(daily(60, 67, 7)),
    { ...onOff('water_leak', ALWAYS_ZERO), incident: { hoursAgo: 12, minutes: 70, peak: 1 } },
    battery(710),
  ],
  'demo-59-power-meter': [
    measured('power', 'W', 0, daily(3200, 7800, 12)),
    measured('mains_voltage', 'V', 0, cycle(228, 233, 190)),
    measured('energy_total', 'kWh', 2, counting(5.5, 0.4, LOCAL_NOON_UTC)),
  ],
  'demo-60-greenhouse': [
    temperature(daily(13, 27, 14)),
    humidity(daily(55, 85, 4)),
    measured('soil_moisture', '/100', 0, draining(52, 36, 12)),
    battery(370),
  ],
  'demo-61-seedlings': [
    temperature(daily(17, 22, 15)),
    humidity(daily(62, 74, 5)),
    measured('soil_moisture', '/100', 0, draining(56, 42, 8)),
  ],
  'demo-62-pump': [
    onOff('running', whileWatering(1)),
    measured('power', 'W', 0, whileWatering(370)),
    worded('program', ['Waiting', 'Watering'], whileWatering(1)),
  ],
};
