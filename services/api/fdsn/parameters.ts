/** Building blocks of a service's parameter table, from which its parser, WADL and OpenAPI description are derived. */
import { parseFdsnTime } from '../../../core/seismic-formats/fdsn-time.ts';

export interface Parameter<Value> {
  readonly type: 'xs:string' | 'xs:double' | 'xs:int' | 'xs:boolean' | 'xs:dateTime';
  readonly description: string;
  /** Completes "must be …". */
  readonly expected: string;
  /** Returns undefined for invalid text. */
  readonly parse: (text: string) => Value | undefined;
  readonly alias?: string;
  readonly options?: readonly string[];
  /** As a client would send it. */
  readonly default?: string;
}

export type ParameterTable = Readonly<Record<string, Parameter<unknown>>>;

/** A parameter without a default is undefined unless it is given. */
export type ParameterValues<Table extends ParameterTable> = {
  readonly [Name in keyof Table]: Table[Name] extends { readonly default: string }
    ? NonNullable<ReturnType<Table[Name]['parse']>>
    : ReturnType<Table[Name]['parse']>;
};

export const withAlias = <P extends Parameter<unknown>>(alias: string, parameter: P): P => ({ ...parameter, alias });

export const withDefault = <P extends Parameter<unknown>>(text: string, parameter: P) => ({
  ...parameter,
  default: text,
});

/** The value is in Unix milliseconds, with a fraction for microseconds. */
export const timeParameter = (description: string): Parameter<number> => ({
  type: 'xs:dateTime',
  description,
  parse: parseFdsnTime,
  expected: 'a time such as 2024-01-31T12:00:00 (UTC) or a date',
});

const DECIMAL = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d{1,3})?$/i;

export const numberParameter = (description: string, min: number, max: number): Parameter<number> => ({
  type: 'xs:double',
  description,
  expected: `a number from ${min} to ${max}`,
  parse: (text) => (DECIMAL.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : undefined),
});

export const integerParameter = (description: string, min: number, max: number): Parameter<number> => ({
  type: 'xs:int',
  description,
  expected: `a whole number from ${min} to ${max}`,
  parse: (text) => (/^\d+$/.test(text) ? numberParameter(description, min, max).parse(text) : undefined),
});

export const booleanParameter = (description: string): Parameter<boolean> => ({
  type: 'xs:boolean',
  description,
  expected: 'true or false',
  parse: (text) => (/^(true|false)$/i.test(text) ? text.toLowerCase() === 'true' : undefined),
});

export const choiceParameter = <const Option extends string>(
  description: string,
  options: readonly Option[],
): Parameter<Option> => ({
  type: 'xs:string',
  description,
  options,
  expected: `one of ${options.join(', ')}`,
  parse: (text) => options.find((option) => option.toLowerCase() === text.toLowerCase()),
});

export const textParameter = (description: string): Parameter<string> => ({
  type: 'xs:string',
  description,
  expected: 'text of 1 to 200 characters',
  parse: (text) => (text.length > 0 && text.length <= 200 ? text : undefined),
});

const codesParameter = (kind: string): Parameter<readonly string[]> => ({
  type: 'xs:string',
  description: `${kind} codes, separated by commas, with the wildcards ? and *`,
  expected: 'a comma-separated list of codes with up to 8 letters, digits, ? or *',
  parse: (text) => {
    const patterns = text.split(',').map((each) => each.trim().toUpperCase());
    return patterns.every((each) => /^([A-Z0-9?*]{0,8}|--)$/.test(each)) ? [...new Set(patterns)] : undefined;
  },
});

export const TIME_PARAMETERS = {
  starttime: withAlias('start', timeParameter('Start of the period')),
  endtime: withAlias('end', timeParameter('End of the period')),
};

/** A service with these parameters receives them as `selections`, and also accepts bulk requests. */
export const SELECTION_PARAMETERS = {
  network: withAlias('net', codesParameter('Network')),
  station: withAlias('sta', codesParameter('Station')),
  location: withAlias('loc', codesParameter('Location')),
  channel: withAlias('cha', codesParameter('Channel')),
  ...TIME_PARAMETERS,
};

/** Pass the values to `isInArea`. */
export const AREA_PARAMETERS = {
  minlatitude: withAlias('minlat', numberParameter('Southern boundary', -90, 90)),
  maxlatitude: withAlias('maxlat', numberParameter('Northern boundary', -90, 90)),
  minlongitude: withAlias('minlon', numberParameter('Western boundary', -180, 180)),
  maxlongitude: withAlias('maxlon', numberParameter('Eastern boundary', -180, 180)),
  latitude: withAlias('lat', numberParameter('Latitude of the centre of a radius search', -90, 90)),
  longitude: withAlias('lon', numberParameter('Longitude of the centre of a radius search', -180, 180)),
  minradius: numberParameter('Minimum distance from the centre, in degrees', 0, 180),
  maxradius: numberParameter('Maximum distance from the centre, in degrees', 0, 180),
};

/** The frame adds this parameter to every service. */
export const NODATA_PARAMETER = withDefault('204', {
  ...choiceParameter('HTTP status if nothing matches', ['204', '404']),
  type: 'xs:int',
});
