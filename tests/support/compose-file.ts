import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { z } from 'zod';

const conditions = ['service_started', 'service_healthy', 'service_completed_successfully'] as const;

const serviceSchema = z.looseObject({
  image: z.string(),
  user: z.string().optional(),
  command: z.array(z.string()).optional(),
  profiles: z.array(z.string()).default([]),
  restart: z.string().optional(),
  read_only: z.boolean().default(false),
  cap_drop: z.array(z.string()).default([]),
  cap_add: z.array(z.string()).default([]),
  security_opt: z.array(z.string()).default([]),
  logging: z.object({ options: z.object({ 'max-size': z.string(), 'max-file': z.string() }) }).optional(),
  network_mode: z.string().optional(),
  networks: z
    .union([z.array(z.string()), z.record(z.string(), z.unknown()).transform((networks) => Object.keys(networks))])
    .default([]),
  ports: z.array(z.string()).default([]),
  environment: z.record(z.string(), z.string()).default({}),
  volumes: z.array(z.string()).default([]),
  tmpfs: z.array(z.string()).default([]),
  healthcheck: z.looseObject({ test: z.array(z.string()) }).optional(),
  depends_on: z.record(z.string(), z.object({ condition: z.enum(conditions) })).default({}),
  deploy: z
    .object({
      replicas: z.coerce.number().default(1),
      resources: z.object({ limits: z.object({ cpus: z.string().optional(), memory: z.string(), pids: z.int() }) }),
    })
    .optional(),
});

const composeSchema = z.looseObject({
  services: z.record(z.string(), serviceSchema),
  networks: z.record(z.string(), z.looseObject({ internal: z.boolean().default(false) }).nullable()),
  volumes: z.record(z.string(), z.null()),
});

export type ComposeService = z.infer<typeof serviceSchema>;
export type ComposeFile = z.infer<typeof composeSchema>;

/** An expression without another one inside it. */
const INNERMOST = /\$\{([A-Z_]+)(:-|:\+|-)((?:(?!\$\{)[^}])*)\}/;

/** Like Docker Compose: `${NAME:-default}` if empty or unset, `${NAME-default}` if unset, `${NAME:+text}` if not empty. */
function substitute(
  text: string,
  variables: Readonly<Record<string, string>>,
  onDefault?: (name: string, value: string) => void,
): string {
  const [expression, name = '', operator, word = ''] = INNERMOST.exec(text) ?? [];
  if (expression === undefined) return text.replaceAll('$$', '$');
  const given = variables[name];
  if (operator !== ':+') onDefault?.(name, word);
  const value = operator === ':+' ? (given ? word : '') : operator === '-' ? (given ?? word) : given || word;
  return substitute(
    text.replace(expression, () => value),
    variables,
    onDefault,
  );
}

function interpolate(value: unknown, variables: Readonly<Record<string, string>>): unknown {
  if (Array.isArray(value)) return value.map((each) => interpolate(each, variables));
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, interpolate(each, variables)]));
  }
  return typeof value === 'string' ? substitute(value, variables) : value;
}

/** The variables of docker-compose.yml, each with its last default. */
export function composeVariables(): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  substitute(readFileSync('docker-compose.yml', 'utf8'), {}, (name, value) => found.set(name, value));
  return found;
}

let parsedFile: unknown;

/** docker-compose.yml as Compose reads it, before anything is known of its shape. */
export function readComposeFile(variables: Readonly<Record<string, string>> = {}): unknown {
  parsedFile ??= parse(readFileSync('docker-compose.yml', 'utf8'), { merge: true });
  return interpolate(parsedFile, variables);
}

/** With the example of docker-compose.override.yml in the manual. */
export function loadOverriddenComposeFile(): ComposeFile {
  const example = /^```yaml\n(services:.*?)^```/ms.exec(readFileSync('docs/install.md', 'utf8'))?.[1] ?? '';
  const overrideSchema = z.object({
    services: z.record(z.string(), serviceSchema.pick({ environment: true }).strict()),
  });
  const compose = loadComposeFile();
  for (const [name, { environment }] of Object.entries(overrideSchema.parse(parse(example)).services)) {
    const service = serviceSchema.parse(compose.services[name]);
    compose.services[name] = { ...service, environment: { ...service.environment, ...environment } };
  }
  return compose;
}

export function loadComposeFile(variables: Readonly<Record<string, string>> = {}): ComposeFile {
  return composeSchema.parse(readComposeFile(variables));
}
