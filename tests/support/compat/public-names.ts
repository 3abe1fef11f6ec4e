import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { z } from 'zod';
import { createProgram } from '../../../cli/program.ts';
import * as client from '../../../clients/js/src/index.ts';
import { listSettingDescriptions } from '../../../generate/docs/configuration-table.ts';
import { listMetricDescriptions } from '../../../generate/docs/metrics-page.ts';
import { configurations } from '../../../services/configurations.ts';
import { composeVariables, loadComposeFile } from '../compose-file.ts';

/** The npm scripts that the manual tells users to run. The others serve contributors. */
const SCRIPTS_OF_USERS = ['start', 'sim', 'build', 'test', 'bench', 'chaos', 'stress'];

/** One line for each name, so that two releases compare as sets. */
export interface PublicApiSurface {
  /** What programs may use. A later release may only add lines. */
  readonly provided: readonly string[];
  /** What programs must supply, as `<provided line>: <input>`. A later release adds none for an existing line. */
  readonly required: readonly string[];
}

/** The documented commands, flags, settings, defaults, metrics, npm scripts and client exports of this source tree. */
export function collectPublicApiSurface(): PublicApiSurface {
  const parts = [...listCommand(createProgram(), 'command telltale'), ...configurations.map(listService)];
  const { scripts } = z
    .object({ scripts: z.record(z.string(), z.string()) })
    .parse(JSON.parse(readFileSync('package.json', 'utf8')));
  return {
    provided: [
      ...parts.flatMap(({ provided }) => provided),
      ...listSettingDescriptions().flatMap(({ name, byDefault }) => [
        `setting ${name}`,
        `setting ${name} ${byDefault?.constant === true ? `defaults to ${byDefault.text}` : 'has no fixed default'}`,
      ]),
      ...listCompose(),
      ...listMetricDescriptions().flatMap(({ name, type, labels }) => [
        `${type} ${name}`,
        ...labels.map((label) => `${type} ${name}{${label}}`),
      ]),
      ...SCRIPTS_OF_USERS.filter((name) => name in scripts).map((name) => `npm run ${name}`),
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
  const defaults = command.options.flatMap(({ long, defaultValue, defaultValueDescription }) => {
    const value: unknown = defaultValue;
    const isConstant =
      defaultValueDescription === undefined && (typeof value === 'string' || typeof value === 'number');
    return isConstant ? [`${long} defaults to ${value}`] : [];
  });
  return [
    {
      provided: [path, ...[...accepted, ...defaults].map((input) => `${path} ${input}`)],
      required: inputs.filter(({ isRequired }) => isRequired).map(({ name }) => `${path}: ${name}`),
    },
    // The manual shows no aliases.
    ...command.commands.flatMap((child) => listCommand(child, `${path} ${child.name()}`)),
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

function listCompose(): readonly string[] {
  const variables = [...composeVariables()].flatMap(([name, value]) => [
    `Compose variable ${name}`,
    // Each release names its own image.
    ...(name === 'TELLTALE_VERSION' ? [] : [`Compose variable ${name} defaults to "${value}"`]),
  ]);
  const services = Object.entries(loadComposeFile().services).flatMap(([name, { profiles }]) =>
    profiles.length === 0
      ? [`Compose service ${name} always runs`]
      : profiles.map((profile) => `Compose service ${name} runs with the profile ${profile}`),
  );
  return [...variables, ...services];
}
