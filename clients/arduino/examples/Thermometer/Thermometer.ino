#include <Telltale.h>
#include <WiFi.h>

WiFiClient network;
Telltale telltale(network);
unsigned long wifiWaitStartMs = 0;

void setup() {
  Serial.begin(115200);
  WiFi.begin("my-network", "my-password");
  telltale.begin("http://192.168.1.5:8080", "kitchen", "te_...");
}

void loop() {
  // After some Wi-Fi errors, the ESP32 stops reconnecting.
  if (WiFi.isConnected()) wifiWaitStartMs = millis();
  if (millis() - wifiWaitStartMs >= 60000) {
    WiFi.reconnect();
    wifiWaitStartMs = millis();
  }

  float reading = 21.5; // Read your sensor here.
  telltale.add("temperature", reading, "Cel");
  delay(10000);
}
