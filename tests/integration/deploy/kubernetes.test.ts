import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { rootCertificates } from 'node:tls';
import { z } from 'zod';
import { parseAllDocuments } from 'yaml';
import { SERVICE_NAMES } from '../../../contracts/services.ts';
import { parseSentinelUrl } from '../../../platform/redis/sentinel.ts';
import { VERSION } from '../../../platform/version.ts';
import { PREVIOUS_RELEASE, RELEASE_COMMITS } from '../../../testbed/releases/releases.ts';
import {
  missingKubernetesProgram,
  startKubernetesCluster,
  type KubernetesCluster,
} from '../../support/kubernetes-cluster.ts';
import { explainInvalid } from '../../support/manifest-schemas.ts';
import {
  buildManifests,
  listFolders,
  manifestSchema,
  readKustomization,
  type Manifest,
} from '../../support/manifests.ts';
import { findProgram } from '../../support/other-programs.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const MANUAL = readFileSync('docs/kubernetes.md', 'utf8');
const SCALED = ['api', 'broadcaster', 'ingest', 'notifier', 'worker'];

const documented = (text: string): string =>
  MANUAL.split('```').find((part, index) => index % 2 === 1 && part.includes(text)) ??
  assert.fail(`the manual lacks ${text}`);

const decodeSecret = (text: string): string => Buffer.from(text.replaceAll('\\n', ''), 'base64').toString();

let cluster: KubernetesCluster;
let root: string;
let cwd: string;
const shell = async (script: string, input?: unknown): Promise<string> =>
  (await cluster.shell(script, { cwd, input })).stdout;
const get = (kinds: string, path: string): Promise<string> =>
  shell(`kubectl -n telltale get ${kinds} -o 'jsonpath={${path}}'`);
const create = (items: readonly unknown[], flags: string) =>
  shell(`kubectl ${flags} -f -`, { apiVersion: 'v1', kind: 'List', items });
const scale = () => shell(`kubectl -n telltale scale deploy ${SCALED.join(' ')} --replicas=12`);
const assertScaled = async () =>
  assert.equal(await get(`deploy ${SCALED.join(' ')}`, '.items[*].spec.replicas'), '12 12 12 12 12');
const readLabels = async () =>
  z.record(z.string(), z.string()).parse(JSON.parse(await get('namespace telltale', '.metadata.labels')));

/** Starts in a new clone, without the secrets of a developer's own installation. */
async function openClone(name: string): Promise<void> {
  cwd = join(root, name);
  await mkdir(cwd);
  await symlink(resolve('dist'), join(cwd, 'dist'));
}
const copyManifests = () =>
  cp('deploy/kubernetes', join(cwd, 'deploy/kubernetes'), {
    recursive: true,
    filter: (path) => !path.endsWith('/secrets'),
  });

/** Warnings count as failures: they report deprecated fields and Pod Security violations. */
async function apply(overlay: string): Promise<void> {
  const { stderr } = await cluster.shell(`kubectl apply --validate=strict -k deploy/kubernetes/overlays/${overlay}`, {
    cwd,
  });
  assert.equal(stderr, '');
}

async function build(overlay: string): Promise<readonly Manifest[]> {
  const kustomize = findProgram('kustomize');
  const command = kustomize === undefined ? 'kubectl kustomize' : `'${kustomize}' build`;
  const text = await shell(`${command} deploy/kubernetes/overlays/${overlay}`);
  return parseAllDocuments(text).map((document) => manifestSchema.parse(document.toJS()));
}

/** The operators' own schemas are checked by `explainInvalid`; the API server only needs to know their kinds. */
async function defineCustomResources(): Promise<void> {
  const components = listFolders('components').map((folder) => folder.replace('components/', ''));
  const custom = buildManifests('overlays/large', ...components).filter(
    ({ apiVersion }) => apiVersion.includes('.') && !apiVersion.includes('k8s.io'),
  );
  const definitions = [...new Map(custom.map(({ kind, apiVersion }) => [kind, apiVersion.split('/')]))].map(
    ([kind, [group, version]]) => {
      const plural = `${kind.toLowerCase()}s`;
      const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
      return {
        apiVersion: 'apiextensions.k8s.io/v1',
        kind: 'CustomResourceDefinition',
        metadata: { name: `${plural}.${group}` },
        spec: {
          group,
          scope: 'Namespaced',
          names: { kind, plural },
          versions: [{ name: version, served: true, storage: true, schema }],
        },
      };
    },
  );
  await create(definitions, 'apply');
  const kinds = definitions.map(({ metadata }) => metadata.name).join();
  await shell(`until rm -rf "$HOME/.kube/cache" && kubectl get ${kinds}; do sleep 0.5; done`);
}

/** Leaves the namespace itself, whose deletion needs a controller. */
const removeWorkloads = () => shell('kubectl -n telltale delete deploy,statefulset --all --wait=false');

const COMMIT = RELEASE_COMMITS[PREVIOUS_RELEASE];
const lacksRelease =
  spawnSync('git', ['cat-file', '-e', COMMIT]).status !== 0 && `this clone lacks ${PREVIOUS_RELEASE}`;

/** Installs and scales the previous release's overlay. Of its files, only the secrets remain. */
async function installRelease(overlay: string): Promise<void> {
  await removeWorkloads();
  await shell('kubectl -n telltale delete authorizationpolicy --all');
  await openClone(`${overlay}-${PREVIOUS_RELEASE}`);
  await shell(`git -C '${resolve()}' archive ${COMMIT} deploy/kubernetes | tar x
    deploy/kubernetes/make-secrets.sh ${overlay}
    kubectl apply -k deploy/kubernetes/overlays/${overlay}
    find deploy -type f -not -path '*/secrets/*' -delete`);
  await scale();
}

async function assertInstallsTwice(overlay: string, components: readonly string[]): Promise<readonly Manifest[]> {
  await openClone(overlay);
  await copyManifests();
  assert.match(
    await shell(`deploy/kubernetes/make-secrets.sh ${overlay}`),
    new RegExp(`Components: ${components.join(' ')}\\.`),
  );
  await apply(overlay);
  await scale();
  await shell(`deploy/kubernetes/make-secrets.sh ${overlay}`);
  await apply(overlay);
  await assertScaled();

  const built = await build(overlay);
  const nameOf = ({ kind, metadata }: Manifest) => `${kind} ${metadata.name}`;
  const written = built.filter(({ kind }) => !['ConfigMap', 'Secret'].includes(kind));
  assert.deepEqual(
    written.map(nameOf).sort(),
    buildManifests(`overlays/${overlay}`, ...components)
      .map(nameOf)
      .sort(),
  );
  for (const manifest of written) assert.equal(explainInvalid(manifest), undefined, nameOf(manifest));
  const mounted = JSON.stringify(built).match(/(?<="configMap":\{[^}]*"name":")[^"]+/g) ?? assert.fail('no ConfigMap');
  for (const name of mounted) assert.ok(built.map(nameOf).includes(`ConfigMap ${name}`), name);
  return built;
}

describe(
  'a real API server',
  { skip: missingKubernetesProgram && `${missingKubernetesProgram} is not installed` },
  () => {
    before(async () => {
      root = await mkdtemp(join(tmpdir(), 'telltale-kubernetes-'));
      cluster = await startKubernetesCluster();
    });
    after(async () => {
      await cluster[Symbol.asyncDispose]();
      await rm(root, { recursive: true });
    });

    test('small applies twice without a mesh or any operator, keeps its replicas, and enforces "restricted"', async () => {
      await assertInstallsTwice('small', ['ingress', 'no-mesh']);
      const containers = [{ name: 'root', image: 'telltale' }];
      const pod = {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: 'root' },
        spec: { serviceAccountName: 'api', containers },
      };
      await assert.rejects(create([pod], '-n telltale create --dry-run=server'), /violates PodSecurity "restricted/);
    });

    test("the documented command prints a sign-in link with the API container's settings", async () => {
      await using stores = await openWorkerStores();
      const variables = z
        .array(z.object({ name: z.string(), value: z.string() }))
        .parse(JSON.parse(await get('deploy api', '.spec.template.spec.containers[0].env')));
      const secrets = join(cwd, 'deploy/kubernetes/overlays/small/secrets');
      const mounted = variables
        .filter(({ name }) => !name.endsWith('_URL_FILE'))
        .map(({ name, value }) => `${name}='${value.replace(/^\/secrets/, '/api').replace(/^\//, `${secrets}/`)}'`);
      const command = `${/deploy\/api -- (.+)'/.exec(documented('accounts link'))?.[1]} accounts link`;
      const output = await shell(
        `REDIS_URL='${stores.server.url}' DATABASE_URL='${stores.databaseUrl}' ${mounted.join(' ')} ${command}`,
      );
      assert.match(output, /https:\/\/telltale\.example\.org\/\S+/);
    });

    test('unknown and contradictory components are refused, and others are remembered', async () => {
      const make = (components: string) => shell(`deploy/kubernetes/make-secrets.sh small ${components}`);
      await assert.rejects(make('istio'), { code: 2, stderr: /no component "istio". Choose from: monitoring/ });
      await assert.rejects(make('mesh'), { code: 2, stderr: /use "mesh-gateway" instead of "ingress"/ });
      await make('monitoring');
      assert.match(await make(''), /Components: monitoring ingress no-mesh\./);
      assert.doesNotMatch(JSON.stringify(await build('small')), /prom-certs/);
    });

    test('the backup CronJob applies under "restricted", and the documented pod for archives is made from it', async () => {
      await openClone('backup');
      await copyManifests();
      await shell('deploy/kubernetes/make-secrets.sh small backup');
      await apply('small');
      // No pod starts here.
      await shell(documented('create job archives').replace(/^kubectl -n telltale wait[^]*/m, ''));
      assert.equal(await get('job archives', '.spec.template.spec.containers[0].args'), '["sleep","infinity"]');
    });

    test('the options set every host name, image and store, and are remembered', async () => {
      await openClone('managed');
      await copyManifests();
      const make = (options: string) => shell(`deploy/kubernetes/make-secrets.sh small ${options}`);
      for (const wrong of [
        '--host https://a.test',
        '--host',
        '--image a:1',
        '--redis-url rediss://:a/b@c',
        '--ca-file absent',
      ])
        await assert.rejects(make(wrong), { code: 2, stderr: new RegExp(`^${wrong.split(' ')[0]} needs`) });
      assert.match(await make('2>&1'), /host name is still the example/);
      await writeFile(join(cwd, 'ca.pem'), rootCertificates[0] ?? '');
      const database = 'postgres://telltale:a$b&c:1,@db.test:25060/telltale?sslmode=verify-full';
      await make(`backup --host shop.test --image registry.test:5000/telltale --ca-file ca.pem \\
        --database-url '${database}' --redis-url rediss://:secret@redis.test:6380`);
      // As after a rollback, whose script does not know these components.
      await shell("sed -i '/managed-/d' deploy/kubernetes/overlays/small/secrets/kustomization.yaml");
      await make('');
      await apply('small');

      const built = await build('small');
      const text = JSON.stringify(built);
      assert.doesNotMatch(text, /example\.org|"image":"telltale/);
      assert.equal(await get('ingress telltale', '.spec.rules[*].host'), 'shop.test ingest.shop.test alerts.shop.test');
      assert.equal(await get('statefulset postgres redis', '.items[*].spec.replicas'), '0 0');
      assert.equal(await get('networkpolicy managed-postgres managed-redis', '..port'), '5432 25060 6379 26379 6380');
      assert.deepEqual(new Set(text.match(/(?<="database-url":")[^"]+/g)?.map(decodeSecret)), new Set([database]));
      assert.equal(text.match(/"NODE_EXTRA_CA_CERTS"/g)?.length, text.match(/5000\/telltale:/g)?.length);
      await assert.rejects(shell(`deploy/kubernetes/make-secrets.sh large/ failover --redis-url redis://redis.test`), {
        stderr: /excludes managed/,
      });
    });

    test('large applies twice and keeps its replicas, and each external secret has a folder with its files', async () => {
      await removeWorkloads();
      await defineCustomResources();
      const components = ['monitoring', 'mesh', 'mesh-gateway', 'large-storage', 'failover', 'failover-mesh'];
      const built = await assertInstallsTwice('large', components);
      const generated = readKustomization('overlays/small').secretGenerator;
      for (const { metadata } of built.filter(({ kind }) => kind === 'ExternalSecret')) {
        const files = await readdir(join(cwd, 'deploy/kubernetes/overlays/large/secrets', metadata.name));
        for (const path of generated.find(({ name }) => name === metadata.name)?.files ?? assert.fail(metadata.name))
          assert.ok(files.includes(path.split('/').at(-1) ?? ''), `${metadata.name} lacks ${path}`);
      }
      assert.equal((await readLabels())['pod-security.kubernetes.io/enforce'], undefined);
    });

    test('large spreads its services and stores over nodes, and its URLs name every store pod', async () => {
      for (const name of SERVICE_NAMES) {
        const pod = await get(`deploy ${name}`, '.spec.template.spec');
        assert.match(pod, /"name":"TELLTALE_MACHINE","valueFrom":\{"fieldRef":\{[^}]*"spec.nodeName"/, name);
        assert.match(pod, /"topologyKey":"kubernetes.io\/hostname","whenUnsatisfiable":"DoNotSchedule"/, name);
        assert.equal(/_WAIT_REPLICAS","value":"1"/.test(pod), ['ingest', 'worker'].includes(name), name);
        assert.equal(/_WAIT_BEFORE_ALERTS","value":"true"/.test(pod), name === 'worker', name);
      }
      const apart =
        'template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey';
      assert.equal(await get('statefulset', '.items[*].spec.replicas'), '1 3 3');
      for (const name of ['redis', 'postgres'])
        assert.equal(await get(`statefulset ${name}`, `.spec.${apart}`), 'kubernetes.io/hostname');

      const secret = (path: string) =>
        readFileSync(join(cwd, 'deploy/kubernetes/overlays/large/secrets', path), 'utf8');
      const { name, master, sentinels } = parseSentinelUrl(secret('ingest/redis-url').trim());
      const password = secret('redis/password');
      assert.deepEqual([name, master.password], ['telltale', password]);
      assert.deepEqual(
        sentinels,
        [0, 1, 2].map((pod) => ({ host: `redis-${pod}`, port: 26_379, password })),
      );
      assert.match(secret('worker/database-url'), /@(postgres-[012]\.postgres:5432[,/]){3}telltale$/);
    });

    for (const overlay of ['small', 'large']) {
      test(
        `${overlay}: the documented upgrade from ${PREVIOUS_RELEASE} replaces the image, and keeps the secrets and the replicas`,
        { skip: lacksRelease },
        async () => {
          await installRelease(overlay);
          const readImages = async () =>
            new Set((await get('deploy,statefulset', '..image')).match(/(?<=\btelltale:)\S+/g));
          const readSecrets = () => shell(`cat deploy/kubernetes/overlays/${overlay}/secrets/*/*-url`);
          assert.deepEqual(await readImages(), new Set([PREVIOUS_RELEASE]));
          const secrets = await readSecrets();
          await copyManifests();

          // No pod becomes ready here, so the test cannot wait for the rollout.
          await shell(
            documented('rollout status deploy/worker')
              .replace(/^npm run build|^.*rollout status.*$/gm, '')
              .replaceAll('small', overlay),
          );
          assert.deepEqual(await readImages(), new Set([VERSION]));
          assert.equal(await readSecrets(), secrets);
          await assertScaled();
        },
      );
    }
  },
);
