/* The connection to ingest, through esp-tls for both https and http. */
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "esp_crt_bundle.h"
#include "esp_log.h"
#include "esp_netif.h"
#include "esp_task_wdt.h"
#include "esp_tls.h"
#include "internal.h"
#include "lwip/sockets.h"
#include "sdkconfig.h"

#define START_OF_2024 1704067200

/* One request is several blocking calls, which together can outlast the watchdog's timeout. */
static void feed_watchdog(void) {
#ifdef CONFIG_ESP_TASK_WDT_INIT
  if (esp_task_wdt_status(NULL) == ESP_OK) esp_task_wdt_reset();
#endif
}

static int set_option(const telltale_esp *esp, int level, int name, const void *value, socklen_t size) {
  int descriptor;
  if (esp_tls_get_conn_sockfd(esp->connection, &descriptor) != ESP_OK) return -1;
  return setsockopt(descriptor, level, name, value, size);
}

static int prepare_blocking_call(const telltale_esp *esp, int option, uint32_t timeout_ms) {
  feed_watchdog();
  /* To lwIP, 0 means no timeout. */
  if (timeout_ms == 0) timeout_ms = 1;
  const struct timeval timeout = {.tv_sec = timeout_ms / 1000, .tv_usec = (suseconds_t)(timeout_ms % 1000) * 1000};
  return set_option(esp, SOL_SOCKET, option, &timeout, sizeof timeout);
}

#ifdef CONFIG_ESP_TLS_CLIENT_SESSION_TICKETS
static void replace_session(telltale_esp *esp, esp_tls_client_session_t *session) {
  if (esp->session != NULL) esp_tls_free_client_session(esp->session);
  esp->session = session;
}
#endif

static void close_connection(void *context) {
  telltale_esp *esp = context;
  if (esp->connection != NULL) esp_tls_conn_destroy(esp->connection);
  esp->connection = NULL;
}

static void log_new_failure(telltale_esp *esp) {
  esp_tls_error_handle_t errors;
  if (esp_tls_get_error_handle(esp->connection, &errors) != ESP_OK) return;
  int tls_code = 0;
  const esp_err_t error = esp_tls_get_and_clear_last_error(errors, &tls_code, NULL);
  if (error == ESP_OK) return;
  const uint32_t failure = (uint32_t)error << 16 | (uint16_t)tls_code;
  uint32_t *logged = esp->logged_failures;
  for (size_t i = 0; i < sizeof esp->logged_failures / sizeof *logged; i++) {
    if (logged[i] == failure) return;
  }
  memmove(logged + 1, logged, sizeof esp->logged_failures - sizeof *logged);
  logged[0] = failure;
  char detail[32] = "";
  /* esp-tls stores the code without its sign. */
  if (tls_code != 0) snprintf(detail, sizeof detail, ", Mbed TLS error -0x%04X", (unsigned)tls_code);
  ESP_LOGW(TAG, "cannot connect to %s: %s%s", esp->server.authority, esp_err_to_name(error), detail);
}

static int open_connection(void *context, uint32_t timeout_ms) {
  telltale_esp *esp = context;
  close_connection(esp);
  feed_watchdog();
  /* Without a network, esp-tls would log errors on every retry, into the console where Wi-Fi is being set up. */
  esp_netif_t *interface = esp_netif_get_default_netif();
  if (interface == NULL || !esp_netif_is_netif_up(interface)) return -1;
#ifdef CONFIG_MBEDTLS_HAVE_TIME_DATE
  /* At 1970 no certificate is valid yet. Skipping the date check instead would accept expired certificates. */
  if (esp->server.tls && time(NULL) < START_OF_2024) {
    static bool is_logged;
    if (!is_logged) ESP_LOGW(TAG, "TLS is waiting for SNTP to set the clock");
    is_logged = true;
    return -1;
  }
#endif
  esp_tls_cfg_t config = {.timeout_ms = (int)timeout_ms, .is_plain_tcp = !esp->server.tls};
  if (esp->ca_pem != NULL) {
    config.cacert_buf = (const unsigned char *)esp->ca_pem;
    config.cacert_bytes = strlen(esp->ca_pem) + 1;
  } else {
    config.crt_bundle_attach = esp_crt_bundle_attach;
  }
#ifdef CONFIG_ESP_TLS_CLIENT_SESSION_TICKETS
  /* Resuming skips the key exchange and the certificate check, which can take seconds without an accelerator. */
  config.client_session = esp->session;
#endif
  esp->connection = esp_tls_init();
  if (esp->connection == NULL) return -1;

  const char *host = esp->server.host;
  /* Nagle's algorithm would hold a body back until its header is acknowledged. */
  const int no_delay = 1;
  if (esp_tls_conn_new_sync(host, (int)strlen(host), esp->server.port, &config, esp->connection) != 1 ||
      set_option(esp, IPPROTO_TCP, TCP_NODELAY, &no_delay, sizeof no_delay) != 0) {
    log_new_failure(esp);
#ifdef CONFIG_ESP_TLS_CLIENT_SESSION_TICKETS
    /* The ticket survives a network outage, but not a failed handshake, which it may have caused. */
    esp_tls_conn_state_t state;
    if (esp_tls_get_conn_state(esp->connection, &state) == ESP_OK && state != ESP_TLS_INIT) replace_session(esp, NULL);
#endif
    close_connection(esp);
    return -1;
  }
  memset(esp->logged_failures, 0, sizeof esp->logged_failures);
#ifdef CONFIG_ESP_TLS_CLIENT_SESSION_TICKETS
  /* TLS 1.2, ESP-IDF's default, delivers the ticket during the handshake. */
  if (esp->server.tls) replace_session(esp, esp_tls_get_client_session(esp->connection));
#endif
  return 0;
}

static int write_all(void *context, const uint8_t *data, size_t length, uint32_t timeout_ms) {
  telltale_esp *esp = context;
  while (length > 0) {
    if (prepare_blocking_call(esp, SO_SNDTIMEO, timeout_ms) != 0) return -1;
    const ssize_t written = esp_tls_conn_write(esp->connection, data, length);
    if (written <= 0) return -1;
    data += written;
    length -= (size_t)written;
  }
  return 0;
}

static int read_some(void *context, uint8_t *data, size_t capacity, uint32_t timeout_ms) {
  telltale_esp *esp = context;
  if (prepare_blocking_call(esp, SO_RCVTIMEO, timeout_ms) != 0) return -1;
  /* The socket blocks, so ESP_TLS_ERR_SSL_WANT_READ means a timeout. */
  return (int)esp_tls_conn_read(esp->connection, data, capacity);
}

void telltale_esp_use_transport(telltale_port *port) {
  port->connect = open_connection;
  port->write = write_all;
  port->read = read_some;
  port->disconnect = close_connection;
}
