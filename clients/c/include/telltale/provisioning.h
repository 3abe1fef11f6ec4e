/*
 * A line protocol for setting a device up from a serial terminal. A command is a name, optionally followed by one space
 * and a value that extends to the end of the line. The last line of each reply starts with "ok" or "error:".
 */
#ifndef TELLTALE_PROVISIONING_H
#define TELLTALE_PROVISIONING_H

#include "telltale/client.h"
#include "telltale/node.h"
#include "telltale/settings.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct {
  void *context;
  /* Stores one setting durably. Returns 0 on success. */
  int (*save)(void *context, const char *name, const char *value);
  /* Erases all settings and the client's record. Returns 0 on success. */
  int (*erase)(void *context);
  /* Optional. Writes lines for `status` about the platform, such as the network and the clock. */
  void (*describe)(void *context, char *text, size_t capacity);
  telltale_client *client; /* NULL until the device has started with a server and a device id */
  telltale_node *node;     /* may be NULL */
  /*
   * Optional, both or neither: a mutex that the task that calls telltale_poll also holds while it polls. Only the
   * commands that use the client's keys take it, so the others never wait for the network.
   */
  void (*lock_client)(void *context);
  void (*unlock_client)(void *context);
} telltale_provisioning_config;

/* Caller-allocated and zero-initialised. Set `config` and load `settings` before the first call. */
typedef struct {
  telltale_provisioning_config config;
  telltale_settings settings;
  /* Set when the caller must restart the device after printing the output. */
  int restart_requested;

  /* Private. */
  char input[TELLTALE_CA_SIZE + 3];
  size_t length;
  size_t line_start;
  const char *input_error;
  char previous;
  int unapplied;
  char output[1600];
} telltale_provisioning;

/*
 * Handles one received byte and returns the text to print: its echo, with secrets masked, and the reply at the end of a
 * command. The text is valid until the next call. A CR or LF may call the client, so it must not run concurrently with
 * telltale_poll, unless `lock_client` and the lock of the client's port are set.
 */
const char *telltale_provisioning_feed(telltale_provisioning *console, char byte);

#ifdef __cplusplus
}
#endif

#endif
