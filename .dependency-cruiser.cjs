const earthquakes = require('./scripts/lint/earthquake-code.json');

const PRODUCT = '^(core|contracts|platform|control|services|cli|runtime|console)/';
/** Its own folders, and whatever is named after it in other folders. The general question `is-earthquake` is not. */
const EARTHQUAKE_CODE = [
  `^(${earthquakes.folders.join('|')})/`,
  `${PRODUCT}(?!alerts/is-earthquake).*(${earthquakes.names.join('|')})`,
];
const EARTHQUAKE_IMPORTERS = earthquakes.importers.map((path) => `^${path}$`);

/** The folders of core/detection that evaluate device rules, from the bottom up. */
const DETECTION_LAYERS = ['state', 'series', 'kinds', 'evaluation', 'late', 'engine'];

/** Layering: core <- contracts <- platform <- control <- services, cli. */
module.exports = {
  forbidden: [
    { name: 'no-circular', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'no-folders-of-a-service-in-circles',
      comment: 'Move code that two folders share into their parent.',
      severity: 'error',
      scope: 'folder',
      from: { path: '^services/[^/]+/[^/]+' },
      to: { circular: true, path: '^services/[^/]+/[^/]+' },
    },
    ...DETECTION_LAYERS.slice(0, -1).map((layer, index) => ({
      name: `detection-${layer}-sees-only-lower-layers`,
      comment: `The layers are ${DETECTION_LAYERS.join(' <- ')}.`,
      severity: 'error',
      from: { path: `^core/detection/${layer}/` },
      to: { path: `^core/detection/(${DETECTION_LAYERS.slice(index + 1).join('|')})/` },
    })),
    { name: 'no-orphan-resolution', severity: 'error', from: {}, to: { couldNotResolve: true } },
    {
      name: 'core-sees-only-core',
      comment: 'core is pure domain: zod, @noble and the parser jsep only, no I/O, no Node.',
      severity: 'error',
      from: { path: '^core/' },
      to: { pathNot: ['^core/', '^node_modules/zod/', '^node_modules/@noble/', '^node_modules/jsep/'] },
    },
    {
      name: 'contracts-see-core',
      severity: 'error',
      from: { path: '^contracts/' },
      to: { pathNot: ['^contracts/', '^core/', '^node_modules/zod/', '^node_modules/cborg/'] },
    },
    {
      name: 'platform-sees-contracts-and-core',
      severity: 'error',
      from: { path: '^platform/' },
      to: {
        path: '^(control|services|cli|firmware-sim|clients|console|generate|measure|runtime|scripts|testbed|tests)/',
      },
    },
    {
      name: 'control-sees-platform',
      comment: 'Operator actions. Callers supply the store connections and format the output.',
      severity: 'error',
      from: { path: '^control/' },
      to: { path: '^(services|cli|firmware-sim|clients|console|generate|measure|runtime|scripts|testbed|tests)/' },
    },
    {
      name: 'services-do-not-see-each-other',
      severity: 'error',
      from: { path: '^services/([^/]+)/' },
      to: { path: '^services/([^/]+)/', pathNot: '^services/$1/' },
    },
    {
      name: 'services-do-not-see-tools',
      severity: 'error',
      from: { path: '^services/' },
      to: { path: '^(cli|firmware-sim|clients|console|generate|measure|runtime|scripts|testbed|tests)/' },
    },
    {
      name: 'clients-see-contracts-and-core',
      severity: 'error',
      from: { path: '^(firmware-sim|clients|console)/' },
      to: { path: '^(platform|control|services|cli|generate|measure|runtime|scripts|testbed|tests)/' },
    },
    {
      name: 'cli-sees-settings-of-services-alone',
      comment: 'The CLI may import only the configuration schemas of services, to validate settings as they do.',
      severity: 'error',
      from: { path: '^cli/' },
      to: {
        path: '^(services|firmware-sim|console|generate|measure|runtime|scripts|testbed|tests)/',
        // The gateway and broker-logins also run inside the CLI's process.
        pathNot: ['^services/(configurations|[^/]+/config)\\.ts$', '^services/(gateway|broker-logins)/'],
      },
    },
    {
      name: 'runtime-does-not-import-tooling',
      comment: 'The embedded runtime ships in the package. From scripts it may import only the build layout.',
      severity: 'error',
      from: { path: '^runtime/' },
      to: { path: '^(console|generate|measure|scripts|testbed|tests)/', pathNot: '^scripts/bootstrap/sources\\.' },
    },
    {
      name: 'testbed-does-not-import-its-users',
      severity: 'error',
      from: { path: '^testbed/' },
      to: { path: '^(generate|measure|tests)/' },
    },
    {
      name: 'measure-and-generate-do-not-import-tests',
      comment: 'Move what they share with the tests to testbed/.',
      severity: 'error',
      from: { path: '^(measure|generate)/' },
      to: { path: '^tests/' },
    },
    {
      name: 'general-code-does-not-see-earthquakes',
      comment:
        'Move what is general out of the earthquake code, or this file into an earthquake/ folder. See docs/architecture.md.',
      severity: 'error',
      from: { path: PRODUCT, pathNot: [...EARTHQUAKE_CODE, ...EARTHQUAKE_IMPORTERS] },
      to: { path: EARTHQUAKE_CODE },
    },
    {
      name: 'general-planning-does-not-see-earthquakes',
      comment: 'Ask the NotificationPolicy that choose-policy.ts returns.',
      severity: 'error',
      from: {
        path: '^(core/notifications|services/notifier/(dispatch|sirens))/',
        pathNot: ['/earthquake/', '^core/notifications/choose-policy\\.ts$'],
      },
      to: { path: ['/earthquake/', '^core/(place-warning|seismology)/'] },
    },
    {
      name: 'general-messages-know-no-earthquakes',
      comment: 'Put earthquake code in an earthquake/ folder, and reach it through AlertComposer or ContentSlots.',
      severity: 'error',
      from: {
        path: '^services/notifier/(messages|send|channels)/',
        pathNot: ['/earthquake/', '/channels/fcm/', '/send/choose-composer\\.ts$'],
      },
      to: {
        path: ['/earthquake/', '^core/(place-warning|seismology|residents)/', '^services/notifier/(map|residents)/'],
      },
    },
    {
      name: 'only-the-channel-registry-knows-fcm',
      severity: 'error',
      from: {
        path: '^services/notifier/(messages|send|channels)/',
        pathNot: ['/channels/fcm/', '/channels/channel-type\\.ts$'],
      },
      to: { path: '^services/notifier/channels/fcm/' },
    },
    {
      name: 'one-adapter-for-uwebsockets',
      severity: 'error',
      from: { pathNot: '^platform/http/' },
      to: { path: '^node_modules/uWebSockets.js/' },
    },
  ],
  required: [
    {
      name: 'earthquake-importer-no-longer-needs-its-exception',
      comment: 'Remove this file from the importers in scripts/lint/earthquake-code.json.',
      severity: 'error',
      module: { path: EARTHQUAKE_IMPORTERS },
      to: { path: EARTHQUAKE_CODE },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'require', 'node', 'default'] },
  },
};
