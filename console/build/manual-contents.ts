import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface ManualEntry {
  /** Path of the Markdown file in the repository, such as `docs/rules.md`. */
  readonly source: string;
  /** A short title, for the sidebar. */
  readonly title: string;
  /** What a reader finds on the page, unless the title says it all. */
  readonly purpose?: string;
}

export interface ManualSection {
  readonly title: string;
  readonly entries: readonly ManualEntry[];
}

/** The page that lists all others. `npm run docs:contents` writes it. */
export const CONTENTS_PAGE = 'docs/README.md';
/** The list of decision records, which that command writes too. */
export const DECISIONS_PAGE = 'docs/adr/README.md';
/** The page that shows search results. It works only in the served manual, so it is not in docs/. */
export const SEARCH_PAGE = 'console/manual/search-page.md';

const page = (source: string, title: string, purpose: string): ManualEntry => ({ source, title, purpose });

const SECTIONS: readonly ManualSection[] = [
  {
    title: 'Start here',
    entries: [
      page('README.md', 'Overview', 'What Telltale does, and what it does not.'),
      page('docs/get-started.md', 'Get started', 'From the installation to an alert on your phone.'),
      page('docs/first-alert.md', 'Your first alert', 'An alert from the command line, with the output.'),
      page('docs/concepts.md', 'Concepts', 'How a reading becomes a message.'),
      page(
        'docs/troubleshooting.md',
        'Troubleshooting',
        'No alert, no message or too many; passwords, logs and uninstalling.',
      ),
      page('docs/tested.md', 'What has been tested', 'What has run, and on which systems.'),
      page('docs/glossary.md', 'Glossary', 'The terms that this manual uses.'),
    ],
  },
  {
    title: 'Guides',
    entries: [
      page('docs/sensors.md', 'Connect a sensor', 'Use off-the-shelf sensors through a gateway.'),
      page('docs/home-assistant.md', 'Home Assistant', 'Watch its sensors, and send alerts back to it.'),
      page('docs/build-a-sensor.md', 'Build a sensor', 'Send readings from Python or an ESP32.'),
      page('docs/limits.md', 'Set limits', 'Alert when a value is too high or too low, or a device is offline.'),
      page('docs/units.md', 'Choose units', 'Show a value in °C, °F, ppm or l/min, and set its limit in that unit.'),
      page('docs/meters.md', 'Read meters', 'See energy or water by hour, day and month, and alert on a burst pipe.'),
      page('docs/notifications.md', 'Get notified', 'Set up a phone, email, on-call hours and escalation.'),
      page('docs/respond.md', 'Respond to an alert', 'Acknowledge, cancel or mute it, or start maintenance.'),
      page('docs/cold-store.md', 'Monitor a cold store', 'Watch fridges, calibrate probes and print a report.'),
      page('docs/corrections.md', 'Correct mistakes', 'Relabel a metric, delete readings or erase a device.'),
    ],
  },
  {
    title: 'Earthquake warning',
    entries: [
      page('docs/earthquake-network.md', 'Set up a network', 'The steps from a plan to a public warning.'),
      page('docs/public-stations.md', 'Public stations', 'Plan on the map, and connect existing stations.'),
      page('docs/seismic-node.md', 'Build a seismic node', 'Hardware and firmware for a station of your own.'),
      page('docs/residents.md', 'Warn residents', 'The public page, push messages and sirens.'),
      page('docs/track-record.md', 'After an earthquake', 'See who was warned, and how early.'),
      page('docs/earthquakes.md', 'Detection and estimates', 'How earthquakes are detected, and the known limits.'),
      page('docs/seismology.md', 'Seismological tools', 'Export miniSEED, StationXML and QuakeML.'),
    ],
  },
  {
    title: 'Reference',
    entries: [
      page('docs/console.md', 'Console', 'What each page of the console shows.'),
      page('docs/devices.md', 'Devices', 'Keys, sites, offline devices, maintenance, and replacing a sensor.'),
      page('docs/sensor-formats.md', 'Gateways', 'The message formats that a gateway reads.'),
      page('docs/updates.md', 'Remote updates', 'Roll out settings and firmware.'),
      page('docs/rules.md', 'Rules', 'Every kind of rule, for conditions that a limit cannot express.'),
      page('docs/formulas.md', 'Formulas', 'Alert on a value that is computed from several metrics.'),
      page('docs/timing.md', 'Timing', 'When alerts begin and end, also with late readings and outages.'),
      page('docs/backtests.md', 'Backtests', 'Test a rule on stored readings or a file.'),
      page('docs/routes.md', 'Routes and messages', 'Who gets which message, when, and what it says.'),
      page('docs/channels.md', 'Channels', 'The settings of email, chats, webhooks and relays.'),
      page('docs/reports.md', 'Reports', 'What a report contains, and how its figures are calculated.'),
      page('docs/people.md', 'Users and permissions', 'Roles, sign-in, API tokens and the audit log.'),
    ],
  },
  {
    title: 'Operations',
    entries: [
      page(
        'docs/install.md',
        'Run in production',
        'Start at boot on a small machine or a Raspberry Pi, or use Docker Compose.',
      ),
      page('docs/own-servers.md', 'Your own servers', 'Run the services with your own PostgreSQL and Redis.'),
      page('docs/three-machines.md', 'Three machines', 'Keep running when one machine fails.'),
      page('docs/kubernetes.md', 'Kubernetes', 'Deploy with Kustomize.'),
      page('docs/mqtt.md', 'MQTT', 'Set up the broker for devices.'),
      page('docs/security.md', 'Security', 'Threats, protections, and what to do before you go live.'),
      page('docs/backup.md', 'Backup and restore', 'Make a backup, and restore it.'),
      page('docs/upgrading.md', 'Upgrade and roll back', 'Move to a new release, or back.'),
      page('docs/storage.md', 'Storage', 'Retention, compression and the archive.'),
      page('docs/monitoring.md', 'Health and monitoring', 'Check that alerts would arrive; Prometheus and Grafana.'),
      page('docs/runbooks.md', 'Runbooks', 'What to do when Telltale itself has a problem.'),
      page('docs/commands.md', 'Commands', 'Every command and option of `telltale`.'),
      page('docs/configuration.md', 'Configuration', 'Every setting, with its default.'),
      page('docs/metrics.md', 'Metrics', 'Every Prometheus metric of the services.'),
    ],
  },
  {
    title: 'Programming',
    entries: [
      page('docs/api.md', 'REST API', 'Routes, authentication and error codes.'),
      page('docs/alerts.md', 'Alerts', 'The life cycle of an alert, the alert stream and CAP.'),
      page('docs/outages.md', 'Outages', 'One cause that takes several devices offline.'),
      page('docs/phone-apps.md', 'Phone apps', 'Warn your own Android or iOS app through FCM.'),
      page('clients/js/README.md', 'JavaScript client', 'Use the API and the alert stream from JavaScript.'),
      page('docs/protocol.md', 'Device protocol', 'How firmware signs and sends readings.'),
      page('clients/arduino/README.md', 'Arduino library', 'Send readings from an ESP32.'),
      page('clients/python/README.md', 'Python client', 'Send readings from Python or MicroPython.'),
      page('clients/c/README.md', 'C library', 'Send readings from your own firmware.'),
    ],
  },
  {
    title: 'Design and tests',
    entries: [
      page('docs/architecture.md', 'Architecture', 'The services, and how data flows between them.'),
      page('docs/reliability.md', 'Reliability', 'What happens when a part fails.'),
      page('docs/benchmarks.md', 'Benchmarks', 'Measured speed, cost and detection results.'),
      page('docs/testing.md', 'Simulate and test', 'Run simulated devices and earthquakes.'),
      page(DECISIONS_PAGE, 'Decision records', 'Why Telltale is built as it is.'),
    ],
  },
];

/** Lists the pages of a folder in the order of their file names, each under its first heading. */
function readFolder(root: string, folder: string): readonly ManualEntry[] {
  const names = readdirSync(join(root, folder)).filter((name) => name.endsWith('.md') && name !== 'README.md');
  return names
    .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }))
    .map((name) => {
      const source = `${folder}/${name}`;
      return { source, title: findTitle(readFileSync(join(root, source), 'utf8')) ?? name };
    });
}

export const findTitle = (markdown: string): string | undefined => /^# (.+)$/m.exec(markdown)?.[1];

/** They are served and searched, but the sidebar and docs/README.md only link to their list. */
export const loadDecisionRecords = (root: string): readonly ManualEntry[] => readFolder(root, 'docs/adr');

/** Lists the other pages of the manual. The sidebar, the served pages and docs/README.md all come from this list. */
export function loadManualSections(root: string): readonly ManualSection[] {
  const changelog = page('CHANGELOG.md', 'Changelog', 'What each release added and fixed.');
  return [...SECTIONS, { title: 'Releases', entries: [changelog, ...readFolder(root, 'docs/releases').toReversed()] }];
}
