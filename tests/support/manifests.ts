import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';

export const manifestSchema = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({ name: z.string() }),
  spec: z.unknown().optional(),
});
export type Manifest = z.infer<typeof manifestSchema>;

const FOLDER = 'deploy/kubernetes';

const kustomizationSchema = z.looseObject({
  resources: z.array(z.string()).default([]),
  components: z.array(z.string()).default([]),
  patches: z.array(z.looseObject({ path: z.string().optional() })).default([]),
  images: z.array(z.object({ name: z.string(), newTag: z.string() })).default([]),
  secretGenerator: z.array(z.object({ name: z.string(), files: z.array(z.string()) })).default([]),
  configMapGenerator: z.array(z.object({ name: z.string(), files: z.array(z.string()) })).default([]),
});
export type Kustomization = z.infer<typeof kustomizationSchema>;

const documentsByPath = new Map<string, readonly unknown[]>();

/** Each file is parsed once, and each caller gets its own copy. */
function readDocuments(folder: string, name: string): readonly unknown[] {
  const path = join(FOLDER, folder, name);
  const documents =
    documentsByPath.get(path) ?? parseAllDocuments(readFileSync(path, 'utf8')).map((each) => each.toJS() as unknown);
  documentsByPath.set(path, documents);
  return structuredClone(documents);
}

export function readKustomization(folder: string): Kustomization {
  return kustomizationSchema.parse(readDocuments(folder, 'kustomization.yaml')[0]);
}

/** Files beside a kustomization that hold manifests. */
export function listManifestFiles(folder: string): readonly string[] {
  return readdirSync(join(FOLDER, folder)).filter((name) => name.endsWith('.yaml') && name !== 'kustomization.yaml');
}

/** Folders below deploy/kubernetes, such as `components/mesh`. */
export function listFolders(parent: 'components' | 'overlays'): readonly string[] {
  return readdirSync(join(FOLDER, parent)).map((name) => `${parent}/${name}`);
}

function readManifests(folder: string, name: string): readonly Manifest[] {
  return readDocuments(folder, name).map((document) => manifestSchema.parse(document));
}

/** Builds a folder as Kustomize does, with these components in place of the generated ones. Inline patches are left out. */
export function buildManifests(folder: string, ...components: readonly string[]): readonly Manifest[] {
  return components.reduce((all, name) => applyFolder(all, `components/${name}`), applyFolder([], folder));
}

function applyFolder(before: readonly Manifest[], folder: string): readonly Manifest[] {
  const { resources, components, patches } = readKustomization(folder);
  const added = resources.flatMap((name) =>
    name.endsWith('.yaml') ? readManifests(folder, name) : applyFolder([], join(folder, name)),
  );
  const manifests = components
    .filter((name) => name !== 'secrets')
    .reduce<readonly Manifest[]>((all, name) => applyFolder(all, join(folder, name)), [...before, ...added]);
  const changes = patches.flatMap(({ path }) => (path === undefined ? [] : readManifests(folder, path)));
  return changes.reduce((all, change) => {
    const isChanged = ({ kind, metadata: { name } }: Manifest) => kind === change.kind && name === change.metadata.name;
    if (!all.some(isChanged)) throw new Error(`there is no ${change.kind} ${change.metadata.name} to patch`);
    return all.map((manifest) => (isChanged(manifest) ? (merge(manifest, change) as Manifest) : manifest));
  }, manifests);
}

/** Objects member by member, lists of named things by their names, all else as a whole. Null removes a member. */
function merge(before: unknown, change: unknown): unknown {
  if (areNamed(before) && areNamed(change)) {
    const added = change.filter((each) => !before.some((one) => one.name === each.name));
    return [...before.map((one) => merge(one, change.find((each) => each.name === one.name) ?? {})), ...added];
  }
  if (!isRecord(before) || !isRecord(change)) return change;
  return {
    ...before,
    ...Object.fromEntries(
      Object.entries(change).map(([name, value]) => [name, merge(before[name], value) ?? undefined]),
    ),
  };
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const areNamed = (value: unknown): value is readonly { readonly name: string }[] =>
  Array.isArray(value) && value.every((each) => isRecord(each) && typeof each['name'] === 'string');

const containerSchema = z.object({
  name: z.string(),
  args: z.array(z.string()).default([]),
  readinessProbe: z.object({ exec: z.object({ command: z.array(z.string()) }).optional() }).optional(),
});
const workloadSchema = z.object({ template: z.object({ spec: z.object({ containers: z.array(containerSchema) }) }) });

export function listContainers(manifests: readonly Manifest[], workload: string): z.infer<typeof containerSchema>[] {
  const found = manifests.find(
    ({ kind, metadata }) => ['Deployment', 'StatefulSet'].includes(kind) && metadata.name === workload,
  );
  return workloadSchema.parse(found?.spec).template.spec.containers;
}
