#include "commands.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

void telltale_command_print(telltale_provisioning *console, const char *format, ...) {
  const size_t used = strlen(console->output);
  va_list arguments;
  va_start(arguments, format);
  (void)vsnprintf(console->output + used, sizeof console->output - used, format, arguments);
  va_end(arguments);
}

static const telltale_setting *find_setting(const char *name, size_t length) {
  for (const telltale_setting *setting = telltale_setting_table; setting->name != NULL; setting++) {
    if (strlen(setting->name) == length && memcmp(setting->name, name, length) == 0) return setting;
  }
  return NULL;
}

int telltale_command_is_public(const char *name, size_t length) {
  const telltale_setting *setting = find_setting(name, length);
  if (setting != NULL) return !setting->secret;
  return length == strlen("factory-reset") && memcmp(name, "factory-reset", length) == 0;
}

static char *field_of(telltale_provisioning *console, const telltale_setting *setting) {
  return (char *)&console->settings + setting->offset;
}

static void set(telltale_provisioning *console, const telltale_setting *setting, const char *value) {
  const size_t length = strlen(value);
  if (length >= setting->size || !setting->is_valid(value)) {
    telltale_command_print(console, "error: %s takes %s\n", setting->name, setting->expected);
  } else if (console->config.save(console->config.context, setting->name, value) != 0) {
    telltale_command_print(console, "error: storage failed; try again, or run factory-reset\n");
  } else {
    memset(field_of(console, setting), 0, setting->size);
    memcpy(field_of(console, setting), value, length + 1);
    console->unapplied = 1;
    telltale_command_print(console, "ok, %s; restart to apply\n", length == 0 ? "removed" : "saved");
  }
}

static const char *describe_phase(telltale_phase phase) {
  switch (phase) {
  case TELLTALE_NEEDS_CREDENTIALS:
    return "needs a token or an API key";
  case TELLTALE_ENROLLING:
    return "enrolling";
  case TELLTALE_WAITING_FOR_TIME:
    return "waiting for the time";
  case TELLTALE_ONLINE:
    return "online";
  case TELLTALE_RETRYING:
    return "retrying";
  case TELLTALE_NEEDS_OPERATOR:
    return "rejected; run telltale devices show on the server";
  }
  return "unknown";
}

static void print_client_status(telltale_provisioning *console) {
  if (console->config.client == NULL) {
    telltale_command_print(console, "state: not started; set server and device, then restart\n");
    return;
  }
  telltale_status status;
  telltale_get_status(console->config.client, &status);
  telltale_command_print(console, "state: %s\n", describe_phase(status.phase));
  if (status.rotating) telltale_command_print(console, "key rotation: in progress\n");
  if (status.last_status != 0) {
    telltale_command_print(console, "last reply: %d %s\n", status.last_status, status.last_code);
  }
  telltale_command_print(console, "readings: %llu accepted, %lu queued, %llu overflowed, %llu rejected\n",
                         (unsigned long long)status.accepted_readings, (unsigned long)status.queued_readings,
                         (unsigned long long)status.overflowed_readings, (unsigned long long)status.rejected_readings);
}

static void print_node_status(telltale_provisioning *console) {
  telltale_node_status status;
  telltale_node_get_status(console->config.node, &status);
  telltale_command_print(console, "sensor: %s, %lu.%03lu Hz, %lu FIFO overruns, %lu bus errors\n",
                         status.sensor_ok ? "ok" : "not responding; check the wiring",
                         (unsigned long)(status.rate_mhz / 1000), (unsigned long)(status.rate_mhz % 1000),
                         (unsigned long)status.fifo_overruns, (unsigned long)status.bus_errors);
}

static void run_status(telltale_provisioning *console, const char *value) {
  (void)value;
  for (const telltale_setting *setting = telltale_setting_table; setting->name != NULL; setting++) {
    const char *field = field_of(console, setting);
    const char *shown = setting->secret || field == console->settings.ca ? "(set)" : field;
    telltale_command_print(console, "%s: %s\n", setting->name, field[0] == '\0' ? "(not set)" : shown);
  }
  if (console->config.describe != NULL) {
    char text[224] = "";
    console->config.describe(console->config.context, text, sizeof text);
    telltale_command_print(console, "%s", text);
  }
  print_client_status(console);
  if (console->config.node != NULL) print_node_status(console);
  telltale_command_print(console, "ok%s\n", console->unapplied ? ", restart to apply the changed settings" : "");
}

static void print_result(telltale_provisioning *console, int result, const char *success) {
  if (result < 0) {
    telltale_command_print(console, "error: %s\n", telltale_strerror(result));
  } else {
    telltale_command_print(console, "%s\n", success);
  }
}

static void run_public_key(telltale_provisioning *console, const char *value) {
  (void)value;
  char pem[TELLTALE_PEM_SIZE];
  const int result = telltale_public_key_pem(console->config.client, pem, sizeof pem);
  if (result >= 0) telltale_command_print(console, "%s", pem);
  print_result(console, result, "ok");
}

static void run_api_key(telltale_provisioning *console, const char *value) {
  print_result(console, telltale_set_api_key(console->config.client, value), "ok");
}

static void run_rotate_key(telltale_provisioning *console, const char *value) {
  (void)value;
  print_result(console, telltale_rotate_key(console->config.client), "ok, rotation started");
}

static void run_restart(telltale_provisioning *console, const char *value) {
  (void)value;
  console->restart_requested = 1;
  telltale_command_print(console, "ok, restarting\n");
}

static void run_factory_reset(telltale_provisioning *console, const char *value) {
  if (strcmp(value, "yes") != 0) {
    telltale_command_print(console, "error: this erases the device key; confirm with factory-reset yes\n");
  } else if (console->config.erase(console->config.context) != 0) {
    telltale_command_print(console, "error: storage failed; erase the flash and install the firmware again\n");
  } else {
    run_restart(console, "");
  }
}

static void run_help(telltale_provisioning *console, const char *value);

typedef void (*command_handler)(telltale_provisioning *console, const char *value);

static const struct {
  const char *name;
  int needs_client;
  command_handler run;
  const char *help;
} COMMANDS[] = {
    {"status", 0, run_status, "show settings, connection and sensor"},
    {"public-key", 1, run_public_key, "print the key for telltale devices add"},
    {"api-key", 1, run_api_key, "tt_... as telltale devices add printed it"},
    {"rotate-key", 1, run_rotate_key, "replace the device key"},
    {"restart", 0, run_restart, "apply changed settings"},
    {"factory-reset", 0, run_factory_reset, "erase settings and keys"},
    {"help", 0, run_help, "show this list"},
};
#define COMMAND_COUNT (sizeof COMMANDS / sizeof COMMANDS[0])

static void run_help(telltale_provisioning *console, const char *value) {
  (void)value;
  for (const telltale_setting *setting = telltale_setting_table; setting->name != NULL; setting++) {
    telltale_command_print(console, "%-14s %s\n", setting->name, setting->expected);
  }
  for (size_t i = 0; i < COMMAND_COUNT; i++) {
    telltale_command_print(console, "%-14s %s\n", COMMANDS[i].name, COMMANDS[i].help);
  }
  telltale_command_print(console, "ok\n");
}

static void run_with_client(telltale_provisioning *console, command_handler run, const char *value) {
  const telltale_provisioning_config *config = &console->config;
  if (config->client == NULL) {
    telltale_command_print(console, "error: not started; set server and device, then restart\n");
    return;
  }
  if (config->lock_client != NULL) config->lock_client(config->context);
  run(console, value);
  if (config->unlock_client != NULL) config->unlock_client(config->context);
}

void telltale_command_run(telltale_provisioning *console, const char *name, const char *value) {
  const telltale_setting *setting = find_setting(name, strlen(name));
  if (setting != NULL) {
    set(console, setting, value);
    return;
  }
  for (size_t i = 0; i < COMMAND_COUNT; i++) {
    if (strcmp(COMMANDS[i].name, name) != 0) continue;
    if (COMMANDS[i].needs_client) {
      run_with_client(console, COMMANDS[i].run, value);
    } else {
      COMMANDS[i].run(console, value);
    }
    return;
  }
  telltale_command_print(console, "error: unknown command; type help\n");
}
