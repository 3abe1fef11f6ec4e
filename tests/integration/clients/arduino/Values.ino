// Every kind of argument, in temporary strings, with a Client of unknown type, and with begin and add before the radio
// is on.
#include <Telltale.h>
#include <WiFi.h>

WiFiClient network;

void setup() {
  Telltale telltale(static_cast<Client &>(network));
  telltale.begin(String("http://192.168.1.5:8080"), String("kitchen"), String("te_..."));
  telltale.add("early", 1);
  WiFi.begin("my-network", "my-password");

  char name[16];
  for (int i = 0; i < 2; i++) {
    snprintf(name, sizeof name, "probe%d", i);
    telltale.add(name, i, String("C") + "el");
  }
  telltale.add("float", 21.3f, "Cel");
  telltale.add("precise", 1013.2501f);
  telltale.add("double", 47.4979123456);
  telltale.add("unsigned", 4000000000UL);
  telltale.add("byte", static_cast<uint8_t>(200));
  telltale.add("door", true);
  for (int i = 0; i < 3; i++) {
    telltale.add("fridge", 4, "Celsius");
    telltale.add("living room", 20);
    telltale.add("broken", NAN);
  }
  Serial.println(telltale.flush(60000));
  Serial.println(telltale.flush());

  // Together, these names exceed the library's 512 bytes for names.
  for (int i = 0; i < 20; i++) telltale.add(String("a_rather_long_name_for_a_metric_") + i, i);
  Serial.println(telltale.flush());
  esp_deep_sleep(0);
}

void loop() {}
