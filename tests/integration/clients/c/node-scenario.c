/*
 * Runs the node, a real driver and a sensor model on a virtual clock. Arguments are name=number. Prints each sample
 * that the model produced (P), each that the node queued (Q), each block (B), each log line (L), and the final status
 * (S).
 */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../../../clients/c/ports/linux/models/model.h"
#include "telltale/adxl355.h"
#include "telltale/lsm6dso.h"
#include "telltale/node.h"

#define FAULT_US 20000000

static char **arguments;
static model_chip chip;
static sensor_model model;
static int transfers_until_fault = -1;

static double option(const char *name) {
  const size_t length = strlen(name);
  for (char **each = arguments; *each; each++) {
    if (strncmp(*each, name, length) == 0 && (*each)[length] == '=') return strtod(*each + length + 1, NULL);
  }
  return 0;
}

/* Deterministic, from 0 to 1. */
static double uniform(void) {
  static uint32_t state = 1;
  state = state * 1664525 + 1013904223;
  return state / 4294967296.0;
}

static void stuck(void *context, double time_us, double xyz[TELLTALE_AXES]) {
  (void)context;
  (void)time_us;
  xyz[0] = xyz[1] = xyz[2] = 1;
}

/* Reaches 3.5 g, and makes every sample unique. */
static void motion(void *context, double time_us, double xyz[TELLTALE_AXES]) {
  (void)context;
  xyz[0] = 34 * sin(time_us / 230000);
  xyz[1] = -20 * cos(time_us / 510000);
  xyz[2] = STANDARD_GRAVITY + time_us / 1e8;
}

static void produced(void *context, double time_us, const double xyz[TELLTALE_AXES]) {
  (void)context;
  printf("P %.0f %ld,%ld,%ld\n", time_us, lround(xyz[0] * 1e4), lround(xyz[1] * 1e4), lround(xyz[2] * 1e4));
}

/* Linked with --wrap, in place of the client's queue. */
int __wrap_telltale_add_waveform(telltale_client *client, const telltale_waveform *waveform) {
  (void)client;
  printf("B %lld\n", (long long)model.now_us);
  for (size_t i = 0; i < waveform->count; i++) {
    const int32_t *xyz = waveform->samples + i * waveform->channels;
    printf("Q %.0f %d,%d,%d\n", (double)waveform->start_us + (double)i * waveform->interval_ns / 1000, xyz[0], xyz[1],
           xyz[2]);
  }
  return 0;
}

static void log_line(void *context, const char *message) {
  (void)context;
  printf("L %s\n", message);
}

/* Returns whether the transfer fails. */
static int inject_fault(void) {
  model.now_us += (int64_t)(option("stall_ms") * 1000);
  if (option("power_cut_ms") > 0) model.unpowered = 1;
  if (option("brown_out") > 0) model_power_on(&model);
  if (option("stop_clock") > 0) model.clock_error = -1 + 1e-9;
  if (option("freeze") > 0) {
    model.motion = stuck;
    chip.noise_g_per_root_hz = 0;
  }
  for (int i = 0; i < option("lost_entries") && model.fifo_length > 0; i++) model_pop(&model);
  return option("failed_transfer") > 0;
}

static int transfer(void *context, const uint8_t *tx, size_t tx_length, uint8_t *rx, size_t rx_length) {
  if (transfers_until_fault >= 0 && transfers_until_fault-- == 0 && inject_fault()) return -1;
  const int result = model_bus(&model).transfer(context, tx, tx_length, rx, rx_length);
  /* I2C at 100 kHz, and preemption after one transfer in fifty. */
  model.now_us += (int64_t)(tx_length + rx_length + 2) * 90;
  if (uniform() < 0.02) model.now_us += (int64_t)(uniform() * option("jitter_ms") * 1000);
  return result;
}

int main(int argc, char **argv) {
  static telltale_client client = {.port = {.log = log_line}};
  static telltale_node node;
  telltale_node_status status;
  (void)argc;
  arguments = argv;
  const int is_lsm6dso = option("lsm6dso") > 0;
  chip = is_lsm6dso != (option("wrong_chip") > 0) ? lsm6dso_chip : adxl355_chip;
  model = (sensor_model){.chip = &chip, .motion = motion, .produced = produced, .clock_error = option("clock_error")};
  model.kind = option("i2c") > 0 ? TELLTALE_BUS_I2C : TELLTALE_BUS_SPI;
  model_power_on(&model);
  telltale_node_config config = {.driver = is_lsm6dso ? &telltale_lsm6dso : &telltale_adxl355,
                                 .bus = model_bus(&model),
                                 .messages_per_second = (uint8_t)option("messages")};
  config.bus.transfer = transfer;
  if (telltale_node_init(&node, &config, &client) != 0) return 3;

  for (int is_armed = 0; model.now_us < option("seconds") * 1e6;) {
    if (!is_armed && model.now_us >= FAULT_US) {
      is_armed = 1;
      if (telltale_node_configure(&node, (uint32_t)option("rate_mhz"), (uint32_t)option("interval_ms")) != 0)
        puts("L refused");
      transfers_until_fault = (int)option("fault_at_transfer");
    }
    if (model.unpowered && model.now_us >= FAULT_US + option("power_cut_ms") * 1000) model_power_on(&model);
    const double wait_ms = telltale_node_sample(&node) + uniform() * option("jitter_ms");
    const double signing_ms = uniform() < 0.3 ? option("signing_ms") : 0;
    model.now_us += (int64_t)((wait_ms + signing_ms) * 1000);
    model.clock_error += option("drift_per_s") * (wait_ms + signing_ms) / 1000;
  }
  telltale_node_sample(&node);
  telltale_node_flush(&node);
  telltale_node_get_status(&node, &status);
  printf("S %d %u %u %u\n", status.sensor_ok, status.rate_mhz, status.fifo_overruns, status.bus_errors);
  return 0;
}
