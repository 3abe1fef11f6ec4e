// The C client's port: an Arduino Client, Preferences and the ESP32's random number generator.
#ifndef TELLTALE_ARDUINO_BOARD_H
#define TELLTALE_ARDUINO_BOARD_H

#include <Arduino.h>
#include <Client.h>

#include "telltale/client.h"

namespace telltale_arduino {

struct Board {
  telltale_client *client;
  Client *network;
  bool stopsItself; // whether `network` has already released a connection that is broken
  telltale_server server;
  String device;
  bool hasConnected; // whether the last attempt to connect succeeded
};

// Initialises board.client, or logs why it cannot. `board` and `token` must outlive the client.
bool startClient(Board &board, const char *token);

} // namespace telltale_arduino

#endif
