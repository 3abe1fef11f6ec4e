/* Firmware slots on ESP-IDF's OTA partitions, with the boot loader's rollback. */
#include "esp_log.h"
#include "esp_ota_ops.h"
#include "esp_partition.h"
#include "esp_system.h"
#include "esp_wifi.h"
#include "freertos/FreeRTOS.h"
#include "freertos/task.h"
#include "internal.h"
#include "sdkconfig.h"

/* Above the application's tasks, so that a busy loop in one cannot prevent the rollback. */
#define TRIAL_PRIORITY 17
#define TRIAL_STACK_BYTES 6144
/* Lets the last log line leave the console's transmit buffer. */
#define RESTART_DELAY_MS 100

static const esp_partition_t *free_slot(void) { return esp_ota_get_next_update_partition(NULL); }

static bool is_on_trial(void) {
  esp_ota_img_states_t state;
  return esp_ota_get_state_partition(esp_ota_get_running_partition(), &state) == ESP_OK &&
         state == ESP_OTA_IMG_PENDING_VERIFY;
}

/*
 * Not esp_ota_write, which cannot continue after a restart in 5.3.1 and earlier. One sector at a time also keeps the
 * stall of an erase short.
 */
static int write_slot(void *context, uint32_t offset, const uint8_t *data, size_t length) {
  (void)context;
  const esp_err_t error = esp_partition_erase_range(free_slot(), offset, TELLTALE_PIECE_SIZE);
  return error != ESP_OK ? error : esp_partition_write(free_slot(), offset, data, length);
}

static int read_slot(void *context, uint32_t offset, uint8_t *data, size_t length) {
  (void)context;
  return esp_partition_read(free_slot(), offset, data, length);
}

/* Refuses an image that is not a valid application for this chip. */
static int activate(void *context, uint32_t size) {
  (void)context, (void)size;
  return esp_ota_set_boot_partition(free_slot());
}

static int confirm(void *context) {
  (void)context;
  return esp_ota_mark_app_valid_cancel_rollback();
}

static void restart(void *context) {
  (void)context;
  vTaskDelay(pdMS_TO_TICKS(RESTART_DELAY_MS));
  esp_restart();
}

static int rssi_dbm(void *context) {
  (void)context;
  wifi_ap_record_t access_point;
  return esp_wifi_sta_get_ap_info(&access_point) == ESP_OK ? access_point.rssi : 0;
}

static const char *reset_cause(void) {
  const esp_reset_reason_t reason = esp_reset_reason();
  if (reason == ESP_RST_POWERON) return "power-on";
  if (reason == ESP_RST_SW) return "restart";
  if (reason == ESP_RST_PANIC || reason == ESP_RST_CPU_LOCKUP) return "panic";
  if (reason == ESP_RST_BROWNOUT || reason == ESP_RST_PWR_GLITCH) return "brownout";
  return reason == ESP_RST_INT_WDT || reason == ESP_RST_TASK_WDT || reason == ESP_RST_WDT ? "watchdog" : "unknown";
}

static void end_trial(void *argument) {
  (void)argument;
  vTaskDelay(pdMS_TO_TICKS(TELLTALE_TRIAL_S * 1000));
  if (is_on_trial()) {
    ESP_LOGE(TAG, "the new firmware was not confirmed; returning to the previous firmware");
    esp_ota_mark_app_invalid_rollback_and_reboot();
  }
  vTaskDelete(NULL);
}

void telltale_esp_limit_trial(void) {
  if (is_on_trial() && xTaskCreate(end_trial, "trial", TRIAL_STACK_BYTES, NULL, TRIAL_PRIORITY, NULL) != pdPASS)
    esp_restart();
}

void telltale_esp_manage(telltale_esp *esp, telltale_manager_config *config) {
  const esp_partition_t *slot = free_slot();
#ifndef CONFIG_BOOTLOADER_APP_ROLLBACK_ENABLE
  config->firmware_key = NULL;
#endif
  config->server = &esp->server;
  config->reset_cause = reset_cause();
  config->restart = restart;
  config->rssi_dbm = rssi_dbm;
  telltale_esp_use_managed_storage(config);
  if (slot == NULL || slot == esp_ota_get_running_partition()) {
    config->firmware_key = NULL;
    return;
  }
  config->slots = (telltale_slots){slot->size, is_on_trial(), write_slot, read_slot, activate, confirm};
}
