import { systemPackages } from './system-packages.mjs';

const { redis, postgis, mosquitto, chromium, riscvCompiler, picolibc, qemuRiscv, mmdebstrap, iproute } = systemPackages;
const USUAL = [redis, postgis];
const RV32 = [...USUAL, riscvCompiler, picolibc, qemuRiscv];

const withoutPostgres = (names) => Object.fromEntries(names.map((name) => [name, [redis]]));

/** The benchmarks that need other packages than the usual ones. */
export const BENCH_EXCEPTIONS = {
  ...withoutPostgres(['ingest', 'limits', 'rules', 'readings-file', 'fanout', 'small', 'install']),
  ...withoutPostgres(['detection', 'detection-real', 'detection-degraded', 'accelerometers', 'seeds', 'ruptures']),
  ...withoutPostgres(['sequences', 'town-earthquakes', 'false-alerts', 'association', 'ground-motion']),
  mqtt: [redis, mosquitto],
  gates: [...USUAL, mosquitto],
  peers: [...USUAL, mosquitto],
  gateway: [...USUAL, mosquitto],
  console: [...USUAL, chromium],
  rv32: RV32,
  all: [...RV32, mosquitto, chromium],
};

export const STRESS_EXCEPTIONS = {
  ...withoutPostgres(['broadcast', 'reconnect', 'disk']),
  arm: [mmdebstrap, iproute],
};

/** The system packages of the measurement that the arguments name. */
export function measurementPackages(exceptions, args) {
  if (args.includes('--help') || args.includes('-h')) return [];
  const name = args.find((arg) => Object.hasOwn(exceptions, arg));
  return name === undefined ? USUAL : exceptions[name];
}
