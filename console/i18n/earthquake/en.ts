import { NBSP } from '../../format/measures.ts';

/** Shaking descriptions for MMI classes I to X. */
const CLASSES = [
  'Not felt',
  'Very weak',
  'Weak',
  'Light',
  'Moderate',
  'Strong',
  'Very strong',
  'Severe',
  'Violent',
  'Extreme',
];

const className = (intensityClass: number): string => CLASSES[intensityClass - 1] ?? '';

export const earthquake = {
  className,
  estimated: (magnitude: string, likely: string) => `${magnitude} (estimated${likely})`,
  likely: (low: string, high: string) => `, likely ${low} to ${high}`,
  cutShort: 'Most stations went offline while the estimate was growing, so it may be too low.',
  noMagnitude: 'Magnitude not estimated',
  noOrigin: 'Shaking measured, epicentre unknown',
  expected: (intensityClass: number, place: string) => `${className(intensityClass)} shaking expected in ${place}.`,
  expectedIn: (intensityClass: number, place: string, seconds: number) =>
    `${className(intensityClass)} shaking expected in ${place} in ${seconds}${NBSP}s.`,
  expectedNow: (intensityClass: number, place: string) =>
    `${className(intensityClass)} shaking expected in ${place} now.`,
  wasExpected: (intensityClass: number, place: string) =>
    `${className(intensityClass)} shaking was expected in ${place}.`,
  warnedLate: (intensityClass: number, place: string) =>
    `${className(intensityClass)} shaking is estimated to have reached ${place} before this warning.`,
  loweredTo: (intensityClass: number) => `Latest estimate: ${className(intensityClass).toLowerCase()}.`,
  latestEstimate: (numeral: string) => `latest estimate: ${numeral}`,
  expectedShaking: 'Expected shaking',
  intensityLegend: 'Expected intensity (MMI)',
  now: 'now',
  shaking: 'shaking',
  passed: 'passed',
  beforeWarning: 'before warning',
  sWave: 'S wave',
  epicentre: 'Epicentre',
  firstStations: 'First stations, in order',
  triggered: 'Triggered',
  firstStation: 'first station',
  place: 'Place',
  intensity: 'Intensity',
  warningTime: 'Warning time',
  noWarningTime: 'none',
  warningHint: 'Time from the first warning for the place to the S-wave arrival, excluding delivery time.',
  hadWarning: (place: string, time: string) => `${place} had ${time} of warning.`,
  firstExpected: (intensityClass: number) => `initial estimate: ${className(intensityClass).toLowerCase()} shaking`,
  hadWarningOf: (place: string, time: string, intensityClass: number) =>
    `${place} had ${time} of warning (initial estimate: ${className(intensityClass).toLowerCase()} shaking).`,
  raisedAt: 'Raised',
  beganAt: 'Started',
  raisedLate: (delay: string) => `This alert was raised late, ${delay} after the time of its readings.`,
  hadNoWarning: (place: string) => `The S wave reached ${place} before the warning.`,
  sWaveReaches: (place: string) => `S wave reaches ${place}`,
  located: 'Epicentre located',
  magnitudeIs: (magnitude: string) => `Estimated at ${magnitude}`,
  stations: (count: number) => `${count} stations triggered`,
  stationsOf: (count: number, online: number, within: string) =>
    `${count} of ${online} online stations within ${within} triggered`,
  quorumReachedAfter: (needed: number, time: string) =>
    `The quorum of ${needed} was reached ${time} after the first trigger.`,
  quorumReachedAfterOrigin: (needed: number, time: string) =>
    `The quorum of ${needed} was reached ${time} after the origin time.`,
  byStrongMotion: (sites: number) => `Raised by sustained strong motion at ${sites} sites.`,
  triggersCorrected: 'Its triggers are being corrected, but not its stored readings.',
  clockCorrected: (station: string, offset: string) =>
    `The clock of ${station} was ${offset}. Its times are corrected on this page, but not in the downloaded waveforms.`,
  beforeOrigin: 'Earlier disturbance',
  triggeredBeforeOrigin: (device: string) => `${device} triggered on a disturbance before the earthquake`,
};

export const places = {
  title: 'Places',
  hint: 'Earthquake warnings, maps and the public page mention these places first. The first one is the default for public subscriptions.',
  add: 'Add a place',
  search: 'Find a town',
  noTown: 'No town has that name. Enter its position instead.',
  editTitle: (name: string) => `Edit ${name}`,
  none: 'No named places yet',
  noneHint:
    'Name your town, a school or a hospital. Until then, warnings mention only towns of 15,000 people or more, and regional capitals.',
  name: 'Name',
  position: 'Position',
  latitude: 'Latitude',
  longitude: 'Longitude',
  degreesHint: 'Decimal degrees, negative for south and west.',
  isPublic: 'The name and position are visible on the public page, if it is enabled.',
  save: 'Save',
  delete: 'Delete',
  saved: (name: string) => `${name} saved`,
  deleted: (name: string) => `${name} deleted`,
};

export const coverage = {
  title: 'Coverage',
  noRule: 'Coverage shows where a quorum rule can detect an event. No quorum rule is enabled.',
  covered: (what: string, area: string) => `${what}: coverage of ${area}`,
  notCovered: (what: string) => `${what}: no coverage`,
  soon: (seconds: number) => `Detected within ${seconds} s`,
  late: (seconds: number) => `Detected after more than ${seconds} s`,
  notDetected: 'Not detected, in your zones',
  edge: 'Edge of coverage',
  quorumRequirement: (k: number, within: string, online: number) =>
    `The quorum requires ${k} independent stations within ${within} of the source. Online: ${online}.`,
  strongMotion:
    'Strong-motion detection, if enabled, is not shown. It may still report strong shaking, without a countdown.',
  warningTimes: 'Warning time',
  byDistance: 'by distance to the epicentre',
  warningHint: (seconds: number) =>
    `Warning time, worst to best case, for earthquakes in the coverage area. Assumes ${seconds} s for triggering and delivery.`,
  noWarning: 'none',
  noneDetected: 'No countdown: too few stations to locate an earthquake within 400 km.',
  noPlaces: 'Name a place to see how much warning it would get.',
  managePlaces: 'Places',
  range: (from: string, to: string, unit: string) => `${from} to ${to}${NBSP}${unit}`,
  repairs: 'Repair priorities',
  coverageGained: 'coverage gained',
  gainInZones: 'gained in your zones',
  areaDetectedEarlier: (area: string) => `${area} detected earlier`,
  noRepairInZones: 'No single repair improves coverage in your zones.',
  noRepair: 'No single repair improves coverage.',
  noSite: {
    few: 'None: too few stations are online for one more to be enough.',
    covered: 'None: no single station would add coverage, or bring more of the area within the time limit.',
  },
  plan: 'Try sites and epicentres',
  newStation: 'Best site for a new station',
  mapLabel: 'Coverage map. The adjacent list contains the same information.',
};
