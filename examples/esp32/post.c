/*
 * A device on a Linux machine: reads its key, signs one reading and posts it. It is not firmware: for an ESP32 with
 * Wi-Fi, TLS and a sensor, start with the Arduino library in clients/arduino, as docs/build-a-sensor.md shows.
 *
 *   post <host> <port> <device id> <key id> <key.pem> <api key> <content> [<created> <last nonce>]
 *
 * Prints the response; the exit code is 0 for a 202.
 */
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "mbedtls/version.h"
#include "telltale.h"
#if MBEDTLS_VERSION_MAJOR >= 4
#include "psa/crypto.h"
#else
#include "mbedtls/ctr_drbg.h"
#include "mbedtls/entropy.h"
#endif

static int open_connection(const char *host, const char *port) {
  struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
  struct addrinfo *found = NULL;
  if (getaddrinfo(host, port, &hints, &found) != 0) return -1;
  int connection = socket(found->ai_family, found->ai_socktype, found->ai_protocol);
  if (connection >= 0 && connect(connection, found->ai_addr, found->ai_addrlen) != 0) {
    close(connection);
    connection = -1;
  }
  freeaddrinfo(found);
  return connection;
}

static int send_all(int connection, const char *data, size_t length) {
  while (length > 0) {
    ssize_t sent = send(connection, data, length, 0);
    if (sent <= 0) return -1;
    data += sent;
    length -= (size_t)sent;
  }
  return 0;
}

/* Whether the response is complete: its headers and Content-Length bytes of body. */
static int is_complete(const char *answer, size_t length) {
  const char *body = strstr(answer, "\r\n\r\n");
  const char *field = strstr(answer, "Content-Length: ");
  if (body == NULL || field == NULL) return 0;
  return length >= (size_t)(body + 4 - answer) + strtoul(field + 16, NULL, 10);
}

int main(int argc, char **argv) {
  if (argc != 8 && argc != 10) {
    fprintf(stderr, "post <host> <port> <device id> <key id> <key.pem> <api key> <content> [<created> <last nonce>]\n");
    return 2;
  }
  const char *content = argv[7];
  mbedtls_pk_context key;
  mbedtls_pk_init(&key);
  telltale_device device = {.device_id = argv[3], .key_id = argv[4], .api_key = argv[6], .key = &key};
#if MBEDTLS_VERSION_MAJOR >= 4
  int error = (int)psa_crypto_init();
  if (error == 0) error = mbedtls_pk_parse_keyfile(&key, argv[5], NULL);
#else
  mbedtls_entropy_context entropy;
  mbedtls_ctr_drbg_context random;
  mbedtls_entropy_init(&entropy);
  mbedtls_ctr_drbg_init(&random);
  device.random = mbedtls_ctr_drbg_random;
  device.random_context = &random;
  int error = mbedtls_ctr_drbg_seed(&random, mbedtls_entropy_func, &entropy, NULL, 0);
#if MBEDTLS_VERSION_MAJOR == 3
  if (error == 0) error = mbedtls_pk_parse_keyfile(&key, argv[5], NULL, mbedtls_ctr_drbg_random, &random);
#else
  if (error == 0) error = mbedtls_pk_parse_keyfile(&key, argv[5], NULL);
#endif
#endif
  if (error != 0) {
    fprintf(stderr, "post: the key %s cannot be read (-0x%04x)\n", argv[5], (unsigned)-error);
    return 1;
  }

  uint64_t created_s = argc == 10 ? strtoull(argv[8], NULL, 10) : (uint64_t)time(NULL);
  telltale_boot(&device, created_s, argc == 10 ? strtoull(argv[9], NULL, 10) : 0);

  char headers[TELLTALE_HEADERS_SIZE];
  error = telltale_sign(&device, created_s, content, strlen(content), headers);
  if (error < 0) {
    fprintf(stderr, "post: cannot sign (%d)\n", error);
    return 1;
  }

  int connection = open_connection(argv[1], argv[2]);
  if (connection < 0) {
    fprintf(stderr, "post: cannot connect to %s:%s\n", argv[1], argv[2]);
    return 1;
  }
  char head[256];
  int head_length = snprintf(head, sizeof head,
                             "POST /v1/telemetry HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nContent-Length: %zu\r\n",
                             argv[1], strlen(content));
  char answer[4096] = "";
  size_t length = 0;
  ssize_t got;
  if (head_length > 0 && (size_t)head_length < sizeof head && send_all(connection, head, (size_t)head_length) == 0 &&
      send_all(connection, headers, (size_t)error) == 0 && send_all(connection, "\r\n", 2) == 0 &&
      send_all(connection, content, strlen(content)) == 0) {
    while ((got = recv(connection, answer + length, sizeof answer - 1 - length, 0)) > 0) {
      length += (size_t)got;
      answer[length] = '\0';
      if (is_complete(answer, length)) break;
    }
  }
  printf("%s\n", answer);
  close(connection);
  mbedtls_pk_free(&key);
#if MBEDTLS_VERSION_MAJOR < 4
  mbedtls_ctr_drbg_free(&random);
  mbedtls_entropy_free(&entropy);
#endif
  return strncmp(answer, "HTTP/1.1 202", 12) == 0 ? 0 : 1;
}
