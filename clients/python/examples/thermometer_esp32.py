import time

import network
from telltale import Device

wifi = network.WLAN(network.STA_IF)
wifi.active(True)
if not wifi.isconnected():
    wifi.connect("my-network", "my-password")

device = Device("http://192.168.1.5:8080", "kitchen", token="te_...", state="telltale-kitchen.json")
while True:
    device.add("temperature", 21.5, "Cel")  # Read your sensor here.
    device.flush()
    time.sleep(10)
