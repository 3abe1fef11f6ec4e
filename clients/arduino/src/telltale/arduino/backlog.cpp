#include "backlog.h"

#include <esp_attr.h>
#include <esp_timer.h>

extern "C" {
#include "telltale/core/core.h"
#include "telltale/core/queue.h"

// Counts through deep sleep and resets, and SNTP does not step it. Its header depends on the chip and the core.
uint64_t esp_rtc_get_time_us(void);
}

namespace telltale_arduino {
namespace {

// With these sizes, the copy takes 6 of the 8 kB of RTC memory.
const size_t CAPACITY = 200;
const size_t NAMES_SIZE = 512;
// Change this with the layout of Backlog.
const uint32_t FORMAT = 1;

struct __attribute__((packed)) Reading {
  int64_t startUs;
  int64_t offsetUs; // fixed once the reading has been sent, so that a resend is stored once
  double value;
  uint16_t name; // position in Backlog::names
  uint8_t kind;
};

struct Backlog {
  uint32_t checksum;
  uint32_t count;
  int64_t savedUs;
  uint64_t savedRtcUs;
  uint64_t overflowed;
  char names[NAMES_SIZE]; // pairs of a name and a unit, each ended by NUL
  Reading readings[CAPACITY];
};

RTC_NOINIT_ATTR Backlog saved;
uint8_t queue[CAPACITY * (TT_ENTRY_HEADER_SIZE + sizeof(double))];
char names[NAMES_SIZE];
int64_t bootUs;

// Includes the device id, so that readings are never sent in another device's name.
uint32_t checksumFor(const char *device) {
  const size_t length = offsetof(Backlog, readings) + saved.count * sizeof(Reading) - offsetof(Backlog, count);
  const uint8_t *content = reinterpret_cast<const uint8_t *>(&saved) + offsetof(Backlog, count);
  return tt_crc32(content, length) ^ tt_crc32(device, strlen(device)) ^ FORMAT;
}

char *after(char *text) { return text + strlen(text) + 1; }

const char *unitOf(char *name) { return *after(name) == '\0' ? nullptr : after(name); }

// Returns the position of the pair in `names`, or else that of the free space.
char *findName(const char *name, const char *unit) {
  char *at = names;
  while (*at != '\0' && (strcmp(at, name) != 0 || strcmp(after(at), unit) != 0)) at = after(after(at));
  return at;
}

// c_str() can return null for an empty String.
const char *textOf(const String &text) { return text.length() == 0 ? "" : text.c_str(); }

} // namespace

int64_t nowUs() { return bootUs + esp_timer_get_time(); }

void provideQueue(telltale_config &config) {
  config.queue = queue;
  config.queue_size = sizeof queue;
}

int queueReading(telltale_client &client, const String &name, double value, const String &unit, bool isBoolean) {
  const size_t size = name.length() + 1 + unit.length() + 1;
  char *stored = findName(textOf(name), textOf(unit));
  const bool isNew = *stored == '\0';
  if (isNew && size >= static_cast<size_t>(names + NAMES_SIZE - stored)) {
    if (size >= NAMES_SIZE) return TELLTALE_ERR_NAME;
    if (client.queue.readings > 0) return TELLTALE_ERR_TOO_LARGE;
    memset(names, 0, sizeof names);
    stored = names;
  }
  if (isNew) {
    strcpy(stored, textOf(name));
    strcpy(after(stored), textOf(unit));
  }
  const int error = isBoolean ? telltale_add_boolean(&client, stored, value != 0)
                              : telltale_add(&client, stored, unitOf(stored), value);
  if (error != 0 && isNew) memset(stored, 0, size);
  saveBacklog(client);
  return error;
}

void saveBacklog(const telltale_client &client) {
  saved.count = 0;
  for (size_t at = 0; at < client.queue.used;) {
    const tt_entry entry = tt_queue_entry(&client.queue, at);
    double value;
    tt_queue_read(&client.queue, at + TT_ENTRY_HEADER_SIZE, &value, sizeof value);
    at += tt_entry_size(&entry);
    // The client makes a new report from `overflowed`.
    if (entry.kind == TT_OVERFLOW_REPORT) continue;
    const uint16_t name = static_cast<uint16_t>(entry.metric.one - names);
    saved.readings[saved.count++] = {entry.start_us, entry.offset_us, value, name, entry.kind};
  }
  memcpy(saved.names, names, sizeof names);
  saved.overflowed = client.queue.readings > 0 ? client.queue.overflowed : 0;
  saved.savedUs = nowUs();
  saved.savedRtcUs = esp_rtc_get_time_us();
  saved.checksum = checksumFor(client.config.device_id);
}

void restoreBacklog(telltale_client &client) {
  if (saved.count > CAPACITY || saved.checksum != checksumFor(client.config.device_id)) return;
  const uint64_t rtcUs = esp_rtc_get_time_us();
  // If the reset has also restarted the RTC timer, only the time since then is known.
  const int64_t elapsedUs = rtcUs >= saved.savedRtcUs ? rtcUs - saved.savedRtcUs : rtcUs;
  bootUs = saved.savedUs + elapsedUs - esp_timer_get_time();
  memcpy(names, saved.names, sizeof names);
  client.queue.overflowed = saved.overflowed;
  for (size_t i = 0; i < saved.count; i++) {
    const Reading &reading = saved.readings[i];
    const double value = reading.value;
    tt_entry entry = {};
    entry.start_us = reading.startUs;
    entry.offset_us = reading.offsetUs;
    entry.metric.one = names + reading.name;
    entry.unit = reading.kind == TT_BOOLEAN ? nullptr : unitOf(names + reading.name);
    entry.count = 1;
    entry.channels = 1;
    entry.kind = reading.kind;
    tt_queue_push(&client.queue, &entry, &value);
  }
}

} // namespace telltale_arduino
