import { quote, type ExampleReading } from './commands.ts';

export interface ExampleValues {
  readonly ingestUrl: string;
  readonly id: string;
  readonly token: string;
  readonly reading: ExampleReading;
}

/** A string literal or a decimal number, in Python and in C++. */
const LITERAL = /"[^"\n]*"|\b\d+\.\d+\b/g;

/** FAT and Windows refuse the colon of an id. No id contains a plus, so two devices never share a name. */
const toFileName = (id: string): string => id.replaceAll(/[^\w.-]/g, '+');

export const deviceFolder = (id: string): string => `telltale-devices/${toFileName(id)}`;

/** Replaces the placeholders of an example in clients/. One pass, so that a value is never taken for a placeholder. */
export function fillExample(source: string, { ingestUrl, id, token, reading }: ExampleValues): string {
  const [metric, unit, value] = reading;
  const values = new Map<string, string | number>([
    ['"http://192.168.1.5:8080"', ingestUrl],
    ['"https://telltale.example"', ingestUrl],
    ['"kitchen"', id],
    ['"te_..."', token],
    ['"telltale-kitchen.json"', `telltale-${toFileName(id)}.json`],
    ['"temperature"', metric],
    ['"Cel"', unit],
    ['21.5', value],
  ]);
  return source.replaceAll(LITERAL, (literal) => (values.has(literal) ? JSON.stringify(values.get(literal)) : literal));
}

/** MicroPython has no certificate authorities of its own. */
export function fillMicroPythonExample(source: string, values: ExampleValues): string {
  const isSecure = values.ingestUrl.startsWith('https:');
  return fillExample(isSecure ? source.replace(/state="[^"]*"/, '$&, ca="ca.pem"') : source, values);
}

/**
 * Shell commands that download the client, and save and run the script. The device's folder holds its private key, so Git
 * ignores it. A folder from another token is moved aside, with its revoked key. A script with this token may have been
 * edited, and is kept under another name. Both moves are printed.
 */
export function runScriptCommands(source: string, values: ExampleValues, clientUrl: string): string {
  return `(
set -e
folder=~/${quote(deviceFolder(values.id))}
move_aside() { mv "$1" "$2"; echo "Moved your earlier $1 to $2"; }
grep -qs ${quote(values.token)} "$folder/sensor.py" || test ! -e "$folder" || move_aside "$folder" "$(mktemp -u "$folder.old-XXXXXX")"
mkdir -p "$folder"
cd "$folder"
echo '*' >> .gitignore
python3 -c 'import sys, urllib.request as web; web.urlretrieve(*sys.argv[1:])' ${quote(clientUrl)} telltale.py
test ! -e sensor.py || move_aside sensor.py "$(mktemp "$folder/sensor.py.old-XXXXXX")"
cat > sensor.py <<'END'
${fillExample(source, values).trimEnd()}
END
python3 sensor.py
)`;
}
