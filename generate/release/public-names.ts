import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { z } from 'zod';
import { createProgram } from '../../cli/program.ts';
import * as client from '../../clients/js/src/index.ts';
import { createAdminProgram } from '../../scripts/operate/admin-program.ts';
import { createDeadLetterProgram } from '../../scripts/operate/dlq-program.ts';
import { configurations } from '../../services/configurations.ts';
import { listSettingDescriptions } from '../docs/configuration-table.ts';
import { listMetricDescriptions } from '../docs/metrics-page.ts';

/** One line for each name, so that two releases compare as sets. */
export interface PublicApiSurface {
  /** What programs may use. A later release may only add lines. */
  readonly provided: readonly string[];
  /** What programs must supply, as `<provided line>: <input>`. A later release adds none for an existing line. */
  readonly required: readonly string[];
}

/** The commands, flags, settings, metrics, npm scripts and client exports of this source tree. */
export function collectPublicApiSurface(): PublicApiSurface {
  const parts = [
    ...listCommand(createProgram(), 'command telltale'),
    ...listCommand(createAdminProgram(), 'command admin'),
    ...listCommand(createDeadLetterProgram(), 'command dlq'),
    ...configurations.map(listService),
  ];
  const { scripts } = z
    .object({ scripts: z.record(z.string(), z.string()) })
    .parse(JSON.parse(readFileSync('package.json', 'utf8')));
  return {
    provided: [
      ...parts.flatMap(({ provided }) => provided),
      ...listSettingDescriptions().map(({ name }) => `setting ${name}`),
      ...listMetricDescriptions().flatMap(({ name, type, labels }) => [
        `${type} ${name}`,
        ...labels.map((label) => `${type} ${name}{${label}}`),
      ]),
      ...Object.keys(scripts).map((name) => `npm run ${name}`),
      ...Object.entries(client).flatMap(([name, { prototype }]) =>
        Object.getOwnPropertyNames(prototype).map((member) => `client ${name}.${member}`),
      ),
    ],
    required: parts.flatMap(({ required }) => required),
  };
}

function listCommand(command: Command, path: string): readonly PublicApiSurface[] {
  const inputs = [
    ...command.registeredArguments.map(({ required, variadic, argChoices }, index) => ({
      name: `argument ${index + 1}`,
      isRequired: required,
      variadic,
      argChoices,
    })),
    ...command.options.flatMap(({ long, short, required, mandatory, variadic, argChoices }) =>
      [long, short]
        .filter((flag) => flag !== undefined)
        .map((flag) => ({ name: required ? `${flag} <value>` : flag, isRequired: mandatory, variadic, argChoices })),
    ),
  ];
  const accepted = inputs.flatMap(({ name, variadic, argChoices = [] }) => [
    name,
    ...(variadic ? [`${name}...`] : []),
    ...argChoices.map((choice) => `${name} = ${choice}`),
  ]);
  return [
    {
      provided: [path, ...accepted.map((input) => `${path} ${input}`)],
      required: inputs.filter(({ isRequired }) => isRequired).map(({ name }) => `${path}: ${name}`),
    },
    ...command.commands.flatMap((child) =>
      [child.name(), ...child.aliases()].flatMap((name) => listCommand(child, `${path} ${name}`)),
    ),
  ];
}

function listService({ name, settings }: (typeof configurations)[number]): PublicApiSurface {
  const service = `service ${name}`;
  const missing = z.object(settings).safeParse({}).error?.issues ?? [];
  return {
    provided: [service, ...Object.keys(settings).map((setting) => `${service} ${setting}`)],
    required: missing.map(({ path }) => `${service}: ${path.join('.')}`),
  };
}
