/**
 * How a device is added: with an enrolment token (`here`), with the CLI, with bash, curl and openssl (`shell`), or with
 * the firmware in examples/esp32.
 */
export type DeviceSetupMethod = 'here' | 'cli' | 'shell' | 'esp32';

export interface NewDevice {
  readonly id: string;
  readonly lat: number;
  readonly lon: number;
}

export function deviceSetupCommands(kind: Exclude<DeviceSetupMethod, 'here'>, { id, lat, lon }: NewDevice): string {
  const place = `--lat ${lat} --lon ${lon}`;
  switch (kind) {
    case 'cli':
      return [
        `export API_KEY=$(npx --no-install telltale devices add ${id} --new-key ${id}.pem ${place})`,
        `npx --no-install telltale send ${id} acc_z 0.02 m/s2 --key ${id}.pem`,
      ].join('\n');
    case 'shell':
      return [
        `examples/device.sh key ${id}`,
        `export API_KEY=$(npx --no-install telltale devices add ${id} --public-key ${id}/public.pem ${place})`,
        `examples/device.sh post ${id} acc_z m/s2 0.02`,
      ].join('\n');
    case 'esp32':
      return `npx --no-install telltale devices add ${id} --new-key ${id}.pem ${place}`;
  }
}

export function enrolmentCommands({ id }: Pick<NewDevice, 'id'>, token: string): string {
  return [
    `export API_KEY=$(examples/device.sh enrol ${id} ${token})`,
    `examples/device.sh post ${id} acc_z m/s2 0.02`,
  ].join('\n');
}

/** C snippet for ESP-IDF. The key file must be embedded with `EMBED_TXTFILES` in the project's CMakeLists.txt. */
export function firmwareSnippet({ id }: Pick<NewDevice, 'id'>): string {
  const symbol = `${id}.pem`.replaceAll(/[^A-Za-z0-9]/g, '_');
  return `extern const char pem[] asm("_binary_${symbol}_start");

static int fill(void *context, unsigned char *bytes, size_t length) {
  esp_fill_random(bytes, length);
  return 0;
}

mbedtls_pk_context key;
mbedtls_pk_init(&key);
mbedtls_pk_parse_key(&key, (const unsigned char *)pem,
                     strlen(pem) + 1, NULL, 0, fill, NULL);

telltale_device device = {
  .device_id = "${id}",
  .key_id = "1",
  .api_key = "tt_...",  /* as the command printed it */
  .key = &key,
  .random = fill,
};
telltale_boot(&device, time(NULL), 0);
/* and for each pack: telltale_sign(&device, time(NULL), ...) */`;
}
