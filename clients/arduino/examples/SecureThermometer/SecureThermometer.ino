#include <Telltale.h>
#include <WiFi.h>
#include <WiFiClientSecure.h>

// The certificate of the authority that signed your server's certificate.
const char *authority = R"(-----BEGIN CERTIFICATE-----
Paste the certificate here.
-----END CERTIFICATE-----
)";

WiFiClientSecure network;
Telltale telltale(network);
unsigned long wifiWaitStartMs = 0;

void setup() {
  Serial.begin(115200);
  WiFi.begin("my-network", "my-password");
  network.setCACert(authority);
  telltale.begin("https://telltale.example", "kitchen", "te_...");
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
