import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { SANITIZERS } from '../../../support/c-build.ts';

const run = promisify(execFile);

const HERE = resolve('tests/integration/clients/arduino');
/** From Debian's arduino-core-avr. */
const ARDUINO = '/usr/share/arduino/hardware/arduino/avr/cores/arduino';
const SHIMS = {
  'esp32.h': [
    ...['avr/eeprom', 'avr/interrupt', 'avr/io', 'avr/pgmspace', 'util/delay'],
    ...['bootloader_random', 'esp_attr', 'esp_netif', 'esp_random', 'esp_sleep', 'esp_timer', 'esp_wifi'],
  ],
  // Arduino.h includes pins_arduino.h last.
  'peripherals.h': ['pins_arduino', 'Preferences', 'WiFi', 'WiFiClientSecure'],
};
const LITERALS = [
  [/"https?:\/\/[^"]+"/, 'setting("URL")'],
  [/"kitchen"/, 'setting("DEVICE")'],
  [/"te_\.\.\."/, 'setting("TOKEN")'],
  [/R"\([^)]+\)"/, 'setting("AUTHORITY")'],
  [/21\.5/, 'readSensor()'],
] as const;
const STRICT = ['-Wall', '-Wextra', '-Werror'];
/** The dialect of core 2, which is the older. */
const CPP = ['-std=gnu++11', '-fno-rtti'];

/** Compiles every source below src, as the IDE does. Returns a function that links a sketch with them. */
async function compileLibrary(folder: string, variant: string, flags: readonly string[]) {
  const cwd = join(folder, variant);
  const source = join(folder, 'Telltale/src');
  await mkdir(cwd);
  const common = [...flags, `-I${source}`, `-I${folder}/shims`, `-I${HERE}`, '-isystem', ARDUINO];
  const files = (await readdir(source, { recursive: true })).map((name) => join(source, name));
  const library = (extension: string) => files.filter((file) => file.endsWith(extension));
  const core = ['IPAddress', 'Print', 'WString'].map((name) => `${ARDUINO}/${name}.cpp`);
  await Promise.all([
    run('gcc', [...common, ...STRICT, '-std=gnu99', '-c', ...library('.c')], { cwd }),
    run('g++', [...common, ...STRICT, ...CPP, '-c', ...library('.cpp')], { cwd }),
    run('g++', [...common, ...CPP, '-c', ...core, `${HERE}/esp32.cpp`], { cwd }),
  ]);
  const objects = await readdir(cwd);
  return async (name: string, path: string): Promise<string> => {
    const sketch = await readFile(path, 'utf8');
    assert.match(sketch, /"kitchen"/);
    const filled = LITERALS.reduce((text, [literal, value]) => text.replace(literal, value), sketch);
    await writeFile(join(cwd, `${name}.cpp`), `#include <Arduino.h>\n${filled}`);
    // Lazy binding would take kilobytes of the sketch's stack.
    const libraries = ['-lmbedtls', '-lmbedx509', '-lmbedcrypto', '-pthread', '-Wl,-z,now'];
    await run('g++', [...common, ...STRICT, ...CPP, `${name}.cpp`, ...objects, ...libraries, '-o', name], { cwd });
    return join(cwd, name);
  };
}

/** Builds the sketches for the host from the ZIP that the console serves. Returns the path of each program. */
export async function buildSketches(folder: string) {
  await run('unzip', ['-q', 'dist/site/downloads/Telltale.zip', '-d', folder]);
  for (const [shim, names] of Object.entries(SHIMS)) {
    for (const path of names.map((name) => join(folder, 'shims', `${name}.h`))) {
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, `#include "${HERE}/${shim}"\n`);
    }
  }
  // Sanitizers enlarge stack frames, so the examples, whose stack is measured, are built as for a board.
  const [optimised, sanitized] = await Promise.all([
    compileLibrary(folder, 'optimised', ['-Os']),
    compileLibrary(folder, 'sanitized', SANITIZERS),
  ]);
  const example = (name: string) => optimised(name, join(folder, 'Telltale/examples', name, `${name}.ino`));
  const [thermometer, secureThermometer, deepSleep, values] = await Promise.all([
    example('Thermometer'),
    example('SecureThermometer'),
    example('DeepSleep'),
    sanitized('Values', `${HERE}/Values.ino`),
  ]);
  return { thermometer, secureThermometer, deepSleep, values };
}
