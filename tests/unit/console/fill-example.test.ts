import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  fillExample,
  fillMicroPythonExample,
  type ExampleValues,
} from '../../../console/pages/devices/fill-example.ts';

const read = (path: string): string => readFileSync(`clients/${path}`, 'utf8');
const VALUES: ExampleValues = {
  ingestUrl: 'http://10.0.0.7:9090',
  id: 'tank:1',
  token: 'te_secret',
  reading: ['level', 'm', 1.25],
};

test('every example gets each value, and keeps no placeholder', () => {
  for (const path of [
    'arduino/examples/Thermometer/Thermometer.ino',
    'arduino/examples/SecureThermometer/SecureThermometer.ino',
    'python/examples/thermometer.py',
    'python/examples/thermometer_esp32.py',
  ]) {
    const code = fillExample(read(path), VALUES);
    assert.match(code, /\("http:\/\/10\.0\.0\.7:9090", "tank:1", (token=)?"te_secret"/, path);
    assert.match(code, /add\("level", (reading|1\.25), "m"\)/, path);
    assert.doesNotMatch(code, /192\.168|telltale\.example|kitchen|te_\.\.\.|temperature|Cel|21\.5/, path);
  }
});

test('a value stays text, even if it looks like code or a placeholder', () => {
  const values: ExampleValues = { ...VALUES, id: 'temperature', reading: ['21.5', '$&"\\\nEND', -3] };
  assert.equal(
    fillExample('f("kitchen", "temperature", 21.5, "Cel")', values),
    String.raw`f("temperature", "21.5", -3, "$&\"\\\nEND")`,
  );
});

test('MicroPython gets a state file that FAT accepts, and a certificate authority only for HTTPS', () => {
  const source = read('python/examples/thermometer_esp32.py');
  assert.match(fillMicroPythonExample(source, VALUES), /state="telltale-tank\+1\.json"\)/);
  assert.match(
    fillMicroPythonExample(source, { ...VALUES, ingestUrl: 'https://a.example' }),
    /\.json", ca="ca\.pem"\)/,
  );
});
