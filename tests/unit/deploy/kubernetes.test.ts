import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { z } from 'zod';
import { SERVICE_NAMES, SERVICES } from '../../../contracts/services.ts';
import { commandLineSettings } from '../../../platform/config/fragments.ts';
import { configurations } from '../../../services/configurations.ts';
import { readArrows } from '../../support/arrows.ts';
import { loadComposeFile } from '../../support/compose-file.ts';
import { explainInvalid } from '../../support/manifest-schemas.ts';
import { buildManifests, listFolders, listManifestFiles, readKustomization } from '../../support/manifests.ts';

const OVERLAYS = listFolders('overlays');
const base = buildManifests('base', 'monitoring', 'mesh');

for (const folder of ['base', ...OVERLAYS, ...listFolders('components')]) {
  test(`${folder}: every manifest matches its schema, and every file is used`, () => {
    const component = /^components\/(.+)/.exec(folder)?.[1];
    for (const manifest of component === undefined ? buildManifests(folder) : buildManifests('base', component))
      assert.equal(explainInvalid(manifest), undefined, `${manifest.kind} ${manifest.metadata.name}`);
    const { resources, patches } = readKustomization(folder);
    assert.deepEqual(
      [...listManifestFiles(folder)].sort(),
      [...resources, ...patches.flatMap(({ path }) => path ?? [])].filter((name) => !name.includes('/')).sort(),
    );
  });
}

test('a manifest with a member that there is not, or of a wrong type, is noticed', () => {
  const [deployment] = base.filter(({ kind }) => kind === 'Deployment');
  assert.ok(deployment !== undefined);
  assert.notEqual(
    explainInvalid({ ...deployment, spec: { ...(deployment.spec as object), replicas: 'two' } }),
    undefined,
  );
});

const labels = z.object({ matchLabels: z.record(z.string(), z.string()).default({}) });
const peerSchema = z.union([
  z.strictObject({ podSelector: labels }),
  z.strictObject({ namespaceSelector: labels }),
  z.strictObject({ ipBlock: z.looseObject({ cidr: z.string() }) }),
]);
const portsSchema = z.array(z.strictObject({ port: z.int(), protocol: z.enum(['TCP', 'UDP']) }));
const policySchema = z.strictObject({
  podSelector: labels,
  policyTypes: z.array(z.string()),
  ingress: z.array(z.strictObject({ from: z.array(peerSchema), ports: portsSchema })).default([]),
  egress: z.array(z.strictObject({ to: z.array(peerSchema), ports: portsSchema })).default([]),
});

/** Who comes by another namespace. */
const NAMESPACES: Readonly<Record<string, string>> = { 'istio-ingress': 'outside', monitoring: 'prometheus' };

function nameOf(peer: z.infer<typeof peerSchema>): string {
  if ('podSelector' in peer) return peer.podSelector.matchLabels['app'] ?? 'anybody';
  if ('ipBlock' in peer) return 'outside';
  const namespace = peer.namespaceSelector.matchLabels['kubernetes.io/metadata.name'] ?? 'anybody';
  return NAMESPACES[namespace] ?? namespace;
}

/** Mosquitto and what writes its logins share a pod. */
const ofPods = (arrow: string): string => arrow.replaceAll('broker-logins', 'mosquitto');
const arrows = [...new Set(readArrows().map(ofPods))].sort();
const policies = base
  .filter(({ kind }) => kind === 'NetworkPolicy')
  .map(({ spec, metadata }) => ({ name: metadata.name, ...policySchema.parse(spec) }));
const ofParts = policies.filter(({ podSelector }) => podSelector.matchLabels['app'] !== undefined);

test('the table of arrows is read', () => {
  assert.ok(arrows.length > 25, JSON.stringify(arrows));
  assert.ok(arrows.includes('api > broadcaster:8081') && arrows.includes('prometheus > ingest:9101'));
});

test('pods are reached by the arrows of the architecture, and by no others', () => {
  const found = ofParts.flatMap(({ podSelector, ingress }) =>
    ingress.flatMap(({ from, ports }) =>
      from.flatMap((peer) =>
        ports.map(({ port }) => `${nameOf(peer)} > ${podSelector.matchLabels['app'] ?? ''}:${port}`),
      ),
    ),
  );
  assert.deepEqual(
    found.sort(),
    arrows.filter((arrow) => !arrow.includes('> outside:')),
  );
});

test('the ingress controller reaches what outside clients may reach, and nothing else', () => {
  const found = buildManifests('base', 'ingress')
    .filter(({ kind, metadata }) => kind === 'NetworkPolicy' && metadata.name.startsWith('ingress-'))
    .flatMap(({ spec }) => {
      const { podSelector, ingress } = policySchema.parse(spec);
      return ingress.flatMap(({ ports }) =>
        ports.map(({ port }) => `outside > ${podSelector.matchLabels['app'] ?? ''}:${port}`),
      );
    });
  assert.deepEqual(
    found.sort(),
    arrows.filter((arrow) => arrow.startsWith('outside ')),
  );
});

for (const component of ['ingress', 'mesh-gateway']) {
  test(`${component}: each public URL has a TLS host, which is routed to its service's port`, () => {
    const manifests = buildManifests('base', component);
    const text = JSON.stringify(manifests);
    const tlsHosts = /"hosts":\[([^\]]+)\],"(?:secretName|tls)"/.exec(text)?.[1] ?? '';
    for (const [setting, name] of [
      ['API_PUBLIC_URL', 'api'],
      ['API_INGEST_PUBLIC_URL', 'ingest'],
      ['BROADCASTER_PUBLIC_URL', 'broadcaster'],
    ] as const) {
      const host = new RegExp(`"TELLTALE_${setting}","value":"https://([^"]+)"`).exec(text)?.[1] ?? setting;
      assert.ok(tlsHosts.includes(`"${host}"`), host);
      const route = new RegExp(`"${host}"(?:\\],"gateways"|,"http").*?"(\\w+)","port":\\{"number":(\\d+)`).exec(text);
      assert.deepEqual(route?.slice(1), [name, String(SERVICES[name].port)]);
    }
  });
}

test('pods reach others by the arrows of the architecture, and by no others', () => {
  const found = ofParts.flatMap(({ podSelector, egress }) =>
    egress.flatMap(({ to, ports }) =>
      to.flatMap((peer) =>
        ports.map(({ port }) => `${podSelector.matchLabels['app'] ?? ''} > ${nameOf(peer)}:${port}`),
      ),
    ),
  );
  assert.deepEqual(
    found.sort(),
    arrows.filter((arrow) => !/^(outside|prometheus) /.test(arrow)),
  );
});

test('who has no policy of its own reaches names and the mesh alone', () => {
  const [deny, ...others] = policies.filter(({ podSelector }) => podSelector.matchLabels['app'] === undefined);
  assert.deepEqual(
    [deny?.name, deny?.policyTypes, deny?.ingress, deny?.egress],
    ['default-deny', ['Ingress', 'Egress'], [], []],
  );
  const reached = others.flatMap(({ ingress, egress }) => {
    assert.deepEqual(ingress, []);
    return egress.flatMap(({ to, ports }) => to.flatMap((peer) => ports.map(({ port }) => `${nameOf(peer)}:${port}`)));
  });
  assert.deepEqual([...new Set(reached)].sort(), ['istio-system:15012', 'kube-system:53']);
  const pods = base
    .filter(({ kind }) => ['Deployment', 'StatefulSet'].includes(kind))
    .map(({ metadata }) => metadata.name);
  assert.deepEqual(ofParts.map(({ name }) => name).sort(), pods.sort());
});

const sourceSchema = z.union([
  z.strictObject({ principals: z.tuple([z.string()]) }),
  z.strictObject({ namespaces: z.tuple([z.string()]) }),
]);
const authorizationSchema = z.strictObject({
  selector: labels,
  action: z.literal('ALLOW'),
  rules: z.array(
    z.strictObject({
      from: z.array(z.strictObject({ source: sourceSchema })),
      to: z.array(z.strictObject({ operation: z.strictObject({ ports: z.array(z.string()) }) })),
    }),
  ),
});

test('the mesh asks everybody for a certificate, and allows the same arrows', () => {
  const [peers] = base.filter(({ kind }) => kind === 'PeerAuthentication');
  assert.deepEqual(peers?.spec, { mtls: { mode: 'STRICT' } });
  const [deny, ...rules] = base.filter(({ kind }) => kind === 'AuthorizationPolicy');
  assert.deepEqual(deny?.spec, {}, 'nobody may what no other rule allows');
  const found = rules.flatMap(({ spec }) => {
    const { selector, rules: allowed } = authorizationSchema.parse(spec);
    return allowed.flatMap(({ from, to }) =>
      from.flatMap(({ source }) => {
        const name =
          'principals' in source
            ? source.principals[0].replace('cluster.local/ns/telltale/sa/', '')
            : (NAMESPACES[source.namespaces[0]] ?? source.namespaces[0]);
        return to.flatMap(({ operation }) =>
          operation.ports.map((port) => `${name} > ${selector.matchLabels['app'] ?? ''}:${port}`),
        );
      }),
    );
  });
  assert.deepEqual(
    found.sort(),
    arrows.filter((arrow) => !arrow.includes('> outside:')),
  );
});

const PORTS: Readonly<Record<string, string>> = { redis: '6379', postgres: '5432', mosquitto: '1885' };

test('what docker-compose.yml tells its services are arrows of the architecture, and all of them', () => {
  const { services } = loadComposeFile({ CONSOLE_URL: 'https://telltale.example.org' });
  const parts = [...SERVICE_NAMES, 'broker-logins'];
  const found = parts.flatMap((name) =>
    Object.entries(services[name]?.environment ?? {}).flatMap(([variable, value]) => {
      const to = /^(DATABASE|REDIS|MQTT)_URL_FILE$/.exec(variable)?.[1];
      if (to !== undefined) {
        const store = { DATABASE: 'postgres', REDIS: 'redis', MQTT: 'mosquitto' }[to] ?? '';
        return [`${name} > ${store}:${PORTS[store] ?? ''}`];
      }
      const url = /^https?:\/\/([a-z]+):(\d+)$/.exec(value);
      return url === null ? [] : [`${name} > ${url[1] ?? ''}:${url[2] ?? ''}`];
    }),
  );
  const told = readArrows().filter(
    (arrow) => parts.some((name) => arrow.startsWith(`${name} >`)) && !arrow.includes('> outside:'),
  );
  assert.deepEqual(found.sort(), [...told].sort());
  // And each has a network for it.
  for (const arrow of told) {
    const [from = '', to = ''] = arrow.replace(/:\d+$/, '').split(' > ');
    const networks = services[from]?.networks ?? [];
    assert.ok(
      networks.some((network) => services[to]?.networks.includes(network)),
      arrow,
    );
  }
});

const containerSchema = z.looseObject({
  name: z.string(),
  image: z.string(),
  args: z.array(z.string()).default([]),
  env: z.array(z.strictObject({ name: z.string(), value: z.string() })).default([]),
  startupProbe: z.looseObject({}).optional(),
  readinessProbe: z.looseObject({}).optional(),
  livenessProbe: z.looseObject({}).optional(),
  resources: z.looseObject({ limits: z.looseObject({ memory: z.string() }) }),
  securityContext: z.looseObject({
    readOnlyRootFilesystem: z.literal(true),
    allowPrivilegeEscalation: z.literal(false),
  }),
});
const workloadSchema = z.looseObject({
  template: z.looseObject({
    spec: z.looseObject({
      serviceAccountName: z.string(),
      securityContext: z.looseObject({ runAsNonRoot: z.literal(true), runAsUser: z.int() }),
      containers: z.array(containerSchema),
      volumes: z.array(z.looseObject({ secret: z.looseObject({ secretName: z.string() }).optional() })),
    }),
  }),
});

test('every service runs as its own user with probes, a budget, and settings that it knows', () => {
  for (const name of SERVICE_NAMES) {
    const { user, adminPort, program } = SERVICES[name];
    const deployment = base.find(({ kind, metadata }) => kind === 'Deployment' && metadata.name === name);
    const { spec } = workloadSchema.parse(deployment?.spec).template;
    assert.equal(spec.securityContext.runAsUser, user);
    const [container] = spec.containers;
    assert.ok(container?.startupProbe && container.readinessProbe && container.livenessProbe, name);
    assert.ok(container.args.join(' ').includes(`dist/${program}`), name);
    assert.ok(JSON.stringify(deployment).includes(`"containerPort":${adminPort}`), name);
    const settings = { ...commandLineSettings, ...configurations.find((each) => each.name === name)?.settings };
    for (const { name: setting } of container.env)
      assert.ok(setting.replace(/_FILE$/, '') in settings, `${name} does not know ${setting}`);
    assert.ok(
      base.some(({ kind, metadata }) => kind === 'PodDisruptionBudget' && metadata.name === name),
      name,
    );
    assert.ok(
      base.some(({ kind, metadata }) => kind === 'ServiceMonitor' && metadata.name === name),
      name,
    );
  }
});

test('every secret that a pod mounts is made, from files or by a store', () => {
  const workloads = base.filter(({ kind }) => ['Deployment', 'StatefulSet'].includes(kind));
  const mounted = workloads.flatMap(({ spec }) =>
    workloadSchema.parse(spec).template.spec.volumes.flatMap(({ secret }) => secret?.secretName ?? []),
  );
  const needed = [...new Set(mounted)].sort();
  const fromFiles = readKustomization('overlays/small').secretGenerator.map(({ name }) => name);
  assert.deepEqual(fromFiles.sort(), needed);
  const fromStore = buildManifests('overlays/large').filter(({ kind }) => kind === 'ExternalSecret');
  assert.deepEqual(fromStore.map(({ metadata }) => metadata.name).sort(), needed);
});

test('files of other programs are those of Docker Compose, and images have the version of the package', () => {
  for (const { files } of readKustomization('base').configMapGenerator) {
    for (const file of files) {
      const name = file.replace('files/', '');
      assert.ok(existsSync(`deploy/docker/${name}`), name);
      assert.equal(
        readFileSync(`deploy/kubernetes/base/${file}`, 'utf8'),
        readFileSync(`deploy/docker/${name}`, 'utf8'),
        name,
      );
    }
  }
  const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };
  for (const overlay of OVERLAYS)
    assert.deepEqual(readKustomization(overlay).images, [{ name: 'telltale', newTag: version }]);
});
