#include <Telltale.h>
#include <WiFi.h>

WiFiClient network;
Telltale telltale(network);

void setup() {
  Serial.begin(115200);
  WiFi.begin("my-network", "my-password");
  telltale.begin("http://192.168.1.5:8080", "kitchen", "te_...");
}

void loop() {
  float reading = 21.5; // Read your sensor here.
  telltale.add("temperature", reading, "Cel");
  delay(10000);
}
