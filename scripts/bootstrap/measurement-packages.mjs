import { systemPackages } from './system-packages.mjs';

const { redis, postgis, mosquitto, chromium, riscvCompiler, picolibc, qemuRiscv, mmdebstrap, iproute } = systemPackages;
const USUAL = [redis, postgis];
const RV32 = [...USUAL, riscvCompiler, picolibc, qemuRiscv];

const withoutPostgres = (names) => Object.fromEntries(names.map((name) => [name, [redis]]));

/** System packages by benchmark. Unlisted benchmarks get Redis and PostgreSQL. */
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

/** Returns the system packages for the benchmark or stress run named in `args`. */
export function measurementPackages(exceptions, args) {
  if (args.includes('--help') || args.includes('-h')) return [];
  const name = args.find((arg) => Object.hasOwn(exceptions, arg));
  return name === undefined ? USUAL : exceptions[name];
}
