import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';

/** The environment outside a clone: without Telltale's settings or the variables that `npm run` adds. */
export function outsideEnvironment(settings: Readonly<Record<string, string>> = {}): NodeJS.ProcessEnv {
  const outside = Object.entries(withoutTelltaleSettings(process.env)).filter(
    ([name]) => !/^(npm_|INIT_CWD)/i.test(name),
  );
  return { ...Object.fromEntries(outside), ...settings };
}
