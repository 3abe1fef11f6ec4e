/* Seismic node: one task samples, one sends, one manages, and the main task serves the provisioning console. */
#include <stdio.h>
#include <string.h>

#include "esp_heap_caps.h"
#include "esp_log.h"
#include "esp_system.h"
#include "esp_task_wdt.h"
#include "freertos/FreeRTOS.h"
#include "freertos/semphr.h"
#include "freertos/task.h"
#include "nvs_flash.h"
#include "sdkconfig.h"
#include "serial.h"
#include "telltale/adxl355.h"
#include "telltale/esp.h"
#include "telltale/lsm6dso.h"
#include "telltale/provisioning.h"

#define TAG "node"

/* Sampling preempts signing and TLS. All stay below the network stack (18). */
#define SAMPLING_PRIORITY 10
#define CONSOLE_PRIORITY 6
#define SENDING_PRIORITY 5
#define MANAGING_PRIORITY 4
#define SAMPLING_STACK_BYTES 4096
/* On an emulator, with TLS, sending used 3,472 bytes and managing 3,128. */
#define SENDING_STACK_BYTES 8192
#define MANAGING_STACK_BYTES 8192
/* An estimate of the peak, during the handshake, with ESP-IDF's default buffers of 16 and 4 kB. */
#define TLS_CONNECTION_BYTES (42 * 1024)
/* Sockets and Wi-Fi buffers are allocated on demand. */
#define NETWORK_RESERVE_BYTES (24 * 1024)
#define MAX_SLEEP_MS 1000

#ifdef CONFIG_APP_PROJECT_VER_FROM_CONFIG
#error "In menuconfig, switch off 'Get the project version from Kconfig', and set the version under 'Seismic node'."
#endif

#ifdef CONFIG_NODE_SENSOR_ADXL355
#define DRIVER telltale_adxl355
#else
#define DRIVER telltale_lsm6dso
#endif

/* The settings in use. The console edits its own copy, which applies after a restart. */
static telltale_settings settings;
static telltale_provisioning console;
static telltale_esp esp, manager_link;
static telltale_client client;
static telltale_node node;
static telltale_manager manager;
static bool is_managed;
static uint8_t queue[CONFIG_NODE_QUEUE_KB * 1024];
/* Serialises telltale_poll and the console commands that use keys. The sampling task never takes it. */
static SemaphoreHandle_t client_mutex;
static TaskHandle_t sending_task, managing_task;
/* Heap that the trial of a new image holds for its first two minutes. */
static size_t trial_bytes;

static size_t free_bytes(void) { return heap_caps_get_free_size(MALLOC_CAP_8BIT); }

static void lock_client(void *context) {
  (void)context;
  xSemaphoreTake(client_mutex, portMAX_DELAY);
}

static void unlock_client(void *context) {
  (void)context;
  xSemaphoreGive(client_mutex);
}

/* At least one tick, so that lower priorities run, and short enough for the watchdog. */
static TickType_t sleep_ticks(uint32_t ms) {
  const TickType_t ticks = pdMS_TO_TICKS(ms < MAX_SLEEP_MS ? ms : MAX_SLEEP_MS);
  return ticks > 0 ? ticks : 1;
}

static void run_sampling(void *argument) {
  (void)argument;
  ESP_ERROR_CHECK(esp_task_wdt_add(NULL));
  for (;;) {
    const uint32_t wait_ms = telltale_node_sample(&node);
    xTaskNotifyGive(sending_task);
    esp_task_wdt_reset();
    vTaskDelay(sleep_ticks(wait_ms));
  }
}

static void run_sending(void *argument) {
  (void)argument;
  ESP_ERROR_CHECK(esp_task_wdt_add(NULL));
  for (;;) {
    lock_client(NULL);
    const uint32_t wait_ms = is_managed ? telltale_manager_poll(&manager) : telltale_poll(&client);
    unlock_client(NULL);
    if (managing_task != NULL) xTaskNotifyGive(managing_task);
    esp_task_wdt_reset();
    ulTaskNotifyTake(pdTRUE, sleep_ticks(wait_ms));
  }
}

/* Not under the watchdog: a request that hangs must not restart the node. */
static void run_managing(void *argument) {
  (void)argument;
  for (;;) {
    ulTaskNotifyTake(pdTRUE, portMAX_DELAY);
    if (telltale_manager_work(&manager)) xTaskNotifyGive(sending_task);
  }
}

static void start_task(TaskFunction_t run, const char *name, uint32_t stack, UBaseType_t priority, TaskHandle_t *task) {
  ESP_ERROR_CHECK(xTaskCreate(run, name, stack, NULL, priority, task) == pdPASS ? ESP_OK : ESP_ERR_NO_MEM);
}

static bool start_client(void) {
  if (settings.server[0] == '\0' || settings.device[0] == '\0') return false;
  if (telltale_esp_init(&esp, settings.server, settings.ca) != ESP_OK) return false;
  const telltale_config config = {
      .host = esp.server.authority,
      .device_id = settings.device,
      .enrolment_token = settings.token[0] == '\0' ? NULL : settings.token,
      .queue = queue,
      .queue_size = sizeof queue,
  };
  const int result = telltale_init(&client, &config, &esp.port);
  if (result != 0) ESP_LOGE(TAG, "cannot start the client: %s", telltale_strerror(result));
  return result == 0;
}

static esp_err_t open_bus(telltale_bus *bus) {
#ifdef CONFIG_NODE_BUS_SPI
  return telltale_esp_spi_bus(bus, CONFIG_NODE_CLOCK_GPIO, CONFIG_NODE_DATA_GPIO, CONFIG_NODE_MISO_GPIO,
                              CONFIG_NODE_CS_GPIO);
#else
  return telltale_esp_i2c_bus(bus, CONFIG_NODE_DATA_GPIO, CONFIG_NODE_CLOCK_GPIO,
                              CONFIG_NODE_I2C_ADDRESS == 0 ? DRIVER.i2c_address : CONFIG_NODE_I2C_ADDRESS);
#endif
}

static bool start_node(void) {
  telltale_node_config config = {.driver = &DRIVER};
  if (open_bus(&config.bus) != ESP_OK) return false;
  const int result = telltale_node_init(&node, &config, &client);
  if (result != 0) ESP_LOGE(TAG, "cannot start the sensor: %s", telltale_strerror(result));
  return result == 0;
}

static int apply_settings(void *context, uint32_t sample_rate_mhz, uint32_t send_interval_ms) {
  (void)context;
  return telltale_node_configure(&node, sample_rate_mhz, send_interval_ms);
}

/* The manager's connection must not take the memory that the sender needs to reconnect. */
static bool open_manager_link(void) {
  const size_t stacks = SAMPLING_STACK_BYTES + SENDING_STACK_BYTES + MANAGING_STACK_BYTES;
  const size_t needed = 2 * TLS_CONNECTION_BYTES + NETWORK_RESERVE_BYTES + stacks;
  const size_t available = free_bytes() + trial_bytes;
  if (available >= needed) return telltale_esp_init(&manager_link, settings.server, settings.ca) == ESP_OK;
  ESP_LOGW(TAG,
           "too little memory for a second connection (%u of %u bytes), so management can delay readings; "
           "in menuconfig, switch off the WiFi IRAM speed optimizations or use a smaller queue",
           (unsigned)available, (unsigned)needed);
  return false;
}

/* Samples matter more than management, so the node runs without it if it must. */
static void start_tasks(bool has_sensor) {
  telltale_manager_config config = {.board = CONFIG_NODE_BOARD,
                                    .version = CONFIG_NODE_VERSION,
                                    .urls = settings.server,
                                    .apply = has_sensor ? apply_settings : NULL,
                                    .firmware_key = settings.firmware_key,
                                    .link = open_manager_link() ? &manager_link.port : NULL,
                                    .link_server = &manager_link.server};
  telltale_esp_manage(&esp, &config);
  const int result = telltale_manager_init(&manager, &config, &client);
  is_managed = result == 0;
  if (!is_managed) {
    ESP_LOGE(TAG, "remote updates are off: %s",
             result == TELLTALE_ERR_CONFIG ? "check the board name and version in menuconfig" : "run factory-reset");
  }
  if (is_managed && config.link != NULL)
    start_task(run_managing, "managing", MANAGING_STACK_BYTES, MANAGING_PRIORITY, &managing_task);
  start_task(run_sending, "sending", SENDING_STACK_BYTES, SENDING_PRIORITY, &sending_task);
  if (has_sensor) start_task(run_sampling, "sampling", SAMPLING_STACK_BYTES, SAMPLING_PRIORITY, NULL);
}

static int save_setting(void *context, const char *name, const char *value) {
  (void)context;
  return telltale_esp_setting_save(name, value);
}

/* Keeps the lock until the restart, so that the client does not go on with the erased key. */
static int erase_storage(void *context) {
  lock_client(context);
  const esp_err_t error = nvs_flash_erase();
  if (error != ESP_OK) unlock_client(context);
  return error;
}

static void describe_platform(void *context, char *text, size_t capacity) {
  (void)context;
  telltale_esp_network_describe(text, capacity);
  const size_t used = strlen(text);
  snprintf(text + used, capacity - used, "heap: %u bytes free, lowest %u\n", (unsigned)free_bytes(),
           (unsigned)heap_caps_get_minimum_free_size(MALLOC_CAP_8BIT));
}

static void serve_console(void) {
  console.settings = settings;
  console.config.save = save_setting;
  console.config.erase = erase_storage;
  console.config.describe = describe_platform;
  console.config.lock_client = lock_client;
  console.config.unlock_client = unlock_client;
  vTaskPrioritySet(NULL, CONSOLE_PRIORITY);
  serial_start();
  puts("Telltale seismic node, " CONFIG_NODE_BOARD " " CONFIG_NODE_VERSION ". Type help or status.");
  while (!console.restart_requested) {
    fputs(telltale_provisioning_feed(&console, serial_read()), stdout);
    fflush(stdout);
  }
  /* Let the reply leave the transmit buffer. */
  vTaskDelay(pdMS_TO_TICKS(100));
  esp_restart();
}

/* These log every failed retry. The port logs each cause once instead. */
static void mute_tls_logs(void) {
  esp_log_level_set("esp-tls", ESP_LOG_NONE);
  esp_log_level_set("esp-tls-mbedtls", ESP_LOG_NONE);
  esp_log_level_set("esp-x509-crt-bundle", ESP_LOG_NONE);
}

static void limit_trial(void) {
  const size_t before = free_bytes();
  telltale_esp_limit_trial();
  const size_t after = free_bytes();
  if (after < before) trial_bytes = before - after;
}

void app_main(void) {
  limit_trial();
  mute_tls_logs();
  client_mutex = xSemaphoreCreateMutex();
  ESP_ERROR_CHECK(client_mutex == NULL ? ESP_ERR_NO_MEM : ESP_OK);
  /* The console starts whatever fails, so that the cause can be fixed. Storage holds the key: never erase it unasked.
   */
  const esp_err_t storage = nvs_flash_init();
  if (storage == ESP_OK) {
    telltale_esp_settings_load(&settings);
    if (telltale_esp_network_start(settings.wifi_name, settings.wifi_password, settings.ntp) == ESP_OK &&
        start_client()) {
      console.config.client = &client;
      if (start_node()) console.config.node = &node;
      start_tasks(console.config.node != NULL);
    }
  } else {
    ESP_LOGE(TAG, "cannot read storage (%s); run factory-reset", esp_err_to_name(storage));
  }
  serve_console();
}
