// Host replacements for ESP32 and avr-libc declarations. build-sketches.ts redirects those headers to this file.
#ifndef ESP32_H
#define ESP32_H

#include <stdint.h>
#include <stdio.h>
#include <string.h>

#define PROGMEM
#define PGM_P const char *
#define pgm_read_byte(address) (*(address))
#define strlen_P strlen
#define strcpy_P strcpy

inline char *ltoa(long value, char *text, int) { return sprintf(text, "%ld", value), text; }
inline char *ultoa(unsigned long value, char *text, int) { return sprintf(text, "%lu", value), text; }
#define itoa ltoa
#define utoa ultoa
inline char *dtostrf(double value, int width, int decimals, char *text) {
  return sprintf(text, "%*.*f", width, decimals, value), text;
}

#define RTC_NOINIT_ATTR __attribute__((section("rtc_noinit")))
#define ESP_OK 0
enum wifi_mode_t { WIFI_MODE_NULL, WIFI_MODE_STA };

extern "C" {
int64_t esp_timer_get_time();
void esp_fill_random(void *output, size_t length);
void bootloader_random_enable();
void bootloader_random_disable();
int esp_netif_init();
int esp_wifi_get_mode(wifi_mode_t *mode);
void esp_deep_sleep(uint64_t durationUs);
}

// These replace the literals of a sketch.
const char *setting(const char *name);
float readSensor();

#endif
