/** `esp_chip_id_t` of ESP-IDF, by target name. */
const ESP_CHIP_IDS = new Map(
  Object.entries({ '': 0, s2: 2, c3: 5, s3: 9, c2: 12, c6: 13, h2: 16, p4: 18, c61: 20, c5: 23, h21: 25, h4: 28 }).map(
    ([model, id]) => [`esp32${model}`, id],
  ),
);
const ESP_CHIP_ID_AT = 12;
/** The image's magic byte, and that of the application description, which a bootloader or merged image lacks there. */
const ESP_APPLICATION = /^\xe9.{31}\x32\x54\xcd\xab/s;
/** `version` of `esp_app_desc_t`, which ends with a NUL. */
const ESP_VERSION_AT = 48;
const ESP_VERSION_BYTES = 32;

/**
 * Why a board probably cannot run or keep this file. Only warnings: board names are free text, and merely suggest the
 * chip, and firmware may report another version than the one in its description.
 */
export function findImageWarnings(
  { board, version }: { readonly board: string; readonly version: string },
  image: Uint8Array,
): string[] {
  const start = String.fromCharCode(...image.subarray(0, ESP_VERSION_AT + ESP_VERSION_BYTES));
  return [...findBoardWarnings(board, start), ...findVersionWarnings(version, start)];
}

function findVersionWarnings(version: string, start: string): string[] {
  if (!ESP_APPLICATION.test(start)) return [];
  const [built = ''] = start.slice(ESP_VERSION_AT).split('\0');
  // Unless a project sets its version, ESP-IDF writes "1" or the output of `git describe`.
  if (built === version || !/^\d+\.\d+\.\d+$/.test(built)) return [];
  const fix = `sign it as ${built}, or build it again as ${version}`;
  return [`the image is built as version ${built}, not ${version}, so devices may roll it back: ${fix}`];
}

function findBoardWarnings(board: string, start: string): string[] {
  if (/^(\xef\xbb\xbf)?\s*<(!doctype|html|\?xml)/i.test(start))
    return ['the image is a web page, not firmware: download or build it again'];
  const esp = /esp32(?:[-_.]?([chps]\d+))?/.exec(board);
  if (esp === null) {
    const isProgram = start.startsWith('\x7fELF') || start.startsWith('#!');
    return board.includes('linux') && !isProgram ? [`the image is not a Linux program, so ${board} cannot run it`] : [];
  }
  if (!ESP_APPLICATION.test(start))
    return ['the image is not an ESP-IDF application: use build/<project>.bin, not the ELF, bootloader or merged file'];
  const chip = `esp32${esp[1] ?? ''}`;
  const id = start.charCodeAt(ESP_CHIP_ID_AT) + 256 * start.charCodeAt(ESP_CHIP_ID_AT + 1);
  if ((ESP_CHIP_IDS.get(chip) ?? id) === id) return [];
  const [built] = [...ESP_CHIP_IDS].find(([, each]) => each === id) ?? [];
  const target = built === undefined ? 'another chip' : `the ${built}`;
  return [`the image is built for ${target}, not the ${chip}: check the board name and "idf.py set-target"`];
}
