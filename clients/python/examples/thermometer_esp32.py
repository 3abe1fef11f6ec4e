import time

import network
from telltale import Device

wifi = network.WLAN(network.STA_IF)
wifi.active(True)

device = Device("http://192.168.1.5:8080", "kitchen", token="te_...", state="telltale-kitchen.json")
rounds_offline = 0
while True:
    if wifi.isconnected():
        rounds_offline = 0
    else:
        # A Pico W gives up if it finds no router. Try every sixth round, so that each attempt has a minute.
        if rounds_offline % 6 == 0:
            wifi.disconnect()
            wifi.connect("my-network", "my-password")
        rounds_offline += 1
    device.add("temperature", 21.5, "Cel")  # Read your sensor here.
    device.flush()
    time.sleep(10)
