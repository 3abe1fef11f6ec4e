/* The provisioning console on standard input and output, with a real client and node, and storage in memory. */
#include <stdio.h>
#include <string.h>
#include <sys/random.h>

#include "telltale/adxl355.h"
#include "telltale/provisioning.h"

static struct {
  telltale_settings settings;
  uint8_t record[TELLTALE_STATE_SIZE];
  size_t record_length;
} flash;
static int storage_fails;
static int shows_lock;
static telltale_provisioning console;
static telltale_client client;
static telltale_node node;

#pragma GCC diagnostic ignored "-Wunused-parameter"

static int save_setting(void *context, const char *name, const char *value) {
  if (storage_fails) return -1;
  for (const telltale_setting *setting = telltale_setting_table; setting->name != NULL; setting++) {
    if (strcmp(setting->name, name) == 0) memcpy((char *)&flash.settings + setting->offset, value, strlen(value) + 1);
  }
  return 0;
}

static int erase(void *context) {
  if (storage_fails) return -1;
  memset(&flash, 0, sizeof flash);
  return 0;
}

static int load(void *context, uint8_t *record, size_t capacity) {
  memcpy(record, flash.record, flash.record_length);
  return (int)flash.record_length;
}

static int save(void *context, const uint8_t *record, size_t length) {
  memcpy(flash.record, record, length);
  flash.record_length = length;
  return 0;
}

static int fill(void *context, unsigned char *output, size_t length) {
  return getrandom(output, length, 0) != (ssize_t)length;
}

/* The console never polls, so the clock stands still and neither network nor bus is reached. */
static int64_t uptime(void *context) { return 1; }
static int64_t now(void *context) { return INT64_C(1800000000000000); }
static int no_connect(void *context, uint32_t timeout_ms) { return -1; }
static int no_write(void *context, const uint8_t *data, size_t length, uint32_t timeout_ms) { return -1; }
static int no_read(void *context, uint8_t *data, size_t capacity, uint32_t timeout_ms) { return -1; }
static void no_disconnect(void *context) {}
static int no_transfer(void *context, const uint8_t *tx, size_t tx_length, uint8_t *rx, size_t rx_length) { return -1; }
static void no_delay(void *context, uint32_t ms) {}

static void lock_client(void *context) { puts("[lock]"); }
static void unlock_client(void *context) {
  puts(strlen(console.output) > 1 ? "[unlock]" : "[unlock before the reply]");
}

/* The longest description that a platform can give. */
static void describe(void *context, char *text, size_t capacity) {
  (void)snprintf(text, capacity, "%-*s\n", (int)capacity - 2, "platform:");
}

static void boot(void) {
  static uint8_t queue[4096];
  static telltale_server server;
  static telltale_settings settings;
  const telltale_port port = {.monotonic_us = uptime,
                              .unix_us = now,
                              .random = fill,
                              .load = load,
                              .save = save,
                              .connect = no_connect,
                              .write = no_write,
                              .read = no_read,
                              .disconnect = no_disconnect};
  const telltale_config config = {.host = server.authority,
                                  .device_id = settings.device,
                                  .enrolment_token = settings.token,
                                  .queue = queue,
                                  .queue_size = sizeof queue};
  const telltale_node_config sensor = {.driver = &telltale_adxl355,
                                       .bus = {.transfer = no_transfer, .delay_ms = no_delay}};

  telltale_free(&client);
  memset(&console, 0, sizeof console);
  console.settings = settings = flash.settings;
  console.config.save = save_setting;
  console.config.erase = erase;
  console.config.describe = describe;
  if (shows_lock) {
    console.config.lock_client = lock_client;
    console.config.unlock_client = unlock_client;
  }
  if (telltale_parse_servers(settings.server, 0, &server) < 0 || telltale_init(&client, &config, &port) != 0) return;
  printf("boot: tls=%d host=%s port=%d authority=%s\n", server.tls, server.host, server.port, server.authority);
  printf("boot: wifi=[%s] password=%zu ca=%zu\n", settings.wifi_name, strlen(settings.wifi_password),
         strlen(settings.ca));
  console.config.client = &client;
  if (telltale_node_init(&node, &sensor, &client) == 0) console.config.node = &node;
}

int main(int argc, char **argv) {
  storage_fails = argc > 1 && strcmp(argv[1], "--storage-fails") == 0;
  shows_lock = argc > 1 && strcmp(argv[1], "--show-lock") == 0;
  boot();
  for (int byte; (byte = getchar()) != EOF;) {
    (void)fputs(telltale_provisioning_feed(&console, (char)byte), stdout);
    if (console.restart_requested) boot();
  }
  telltale_free(&client);
  return 0;
}
