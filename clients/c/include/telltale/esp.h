/* The port for ESP-IDF 5.3 to 5.5. It has not run on hardware. Call nvs_flash_init before these functions. */
#ifndef TELLTALE_ESP_H
#define TELLTALE_ESP_H

#include "esp_err.h"
#include "telltale/manager.h"
#include "telltale/sensor.h"
#include "telltale/settings.h"

#ifdef __cplusplus
extern "C" {
#endif

/*
 * Starts the radio, joins the network and rejoins it whenever it is lost, and keeps the clock set by SNTP. With an
 * empty `name` it only starts the radio. `ntp_server` must stay valid; NULL or "" means pool.ntp.org.
 */
esp_err_t telltale_esp_network_start(const char *name, const char *password, const char *ntp_server);

/* Writes one line each about Wi-Fi and the clock. */
void telltale_esp_network_describe(char *text, size_t capacity);

/* Caller-allocated. Pass `&port` to telltale_init, and `server.authority` as its host. The other fields are private. */
typedef struct {
  telltale_port port;
  telltale_server server;
  const char *ca_pem;
  struct esp_tls *connection;
  void *mutex;
  void *session;
  uint32_t logged_failures[4]; /* since the last connection, newest first; each of three servers can have its own */
} telltale_esp;

/*
 * An https server is verified against `ca_pem`, which must stay valid, or against the certificate bundle if that is
 * NULL or "". `port.random` fails unless Wi-Fi is started; a board without Wi-Fi has to replace it. For a list of
 * URLs, also call telltale_set_servers.
 */
esp_err_t telltale_esp_init(telltale_esp *esp, const char *server_url, const char *ca_pem);

/*
 * Fills in `server`, the reset cause, storage, restart, signal strength and slots. Call it after setting
 * `firmware_key`, which it clears unless there are two OTA partitions and CONFIG_BOOTLOADER_APP_ROLLBACK_ENABLE is set.
 */
void telltale_esp_manage(telltale_esp *esp, telltale_manager_config *config);
/* Call first in app_main: rolls a new image back unless the manager confirms it in time. */
void telltale_esp_limit_trial(void);

/* Settings in NVS. Those that were never saved are left empty. */
void telltale_esp_settings_load(telltale_settings *settings);
esp_err_t telltale_esp_setting_save(const char *name, const char *value);

/* Each takes a whole controller for one sensor: SPI2 in mode 0 at 1 MHz, or I2C0 at 400 kHz. Arguments are GPIO
 * numbers. */
esp_err_t telltale_esp_spi_bus(telltale_bus *bus, int sclk, int mosi, int miso, int cs);
esp_err_t telltale_esp_i2c_bus(telltale_bus *bus, int sda, int scl, uint8_t address);

#ifdef __cplusplus
}
#endif

#endif
