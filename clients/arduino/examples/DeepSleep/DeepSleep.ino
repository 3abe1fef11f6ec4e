#include <Telltale.h>
#include <WiFi.h>
#include <esp_sleep.h>

const uint64_t SLEEP_US = 5 * 60 * 1000000ULL;

WiFiClient network;
Telltale telltale(network);

void setup() {
  Serial.begin(115200);
  WiFi.begin("my-network", "my-password");
  telltale.begin("http://192.168.1.5:8080", "kitchen", "te_...");

  float reading = 21.5; // Read your sensor here.
  telltale.add("temperature", reading, "Cel");
  if (!telltale.flush(5000)) Serial.println("Not everything was accepted. Unsent readings wait for the next wake-up.");

  Serial.flush();
  esp_deep_sleep(SLEEP_US);
}

void loop() {}
