"""The Wi-Fi of a Pico W, whose driver does not try again if `connect` finds no router."""

STA_IF = 0
is_router_up = False
attempts = 0


class WLAN:
    def __init__(self, _):
        self.is_joined = False

    def active(self, _):
        pass

    def connect(self, _name, _password):
        global attempts
        attempts += 1
        self.is_joined = is_router_up

    def disconnect(self):
        self.is_joined = False

    def isconnected(self):
        return self.is_joined
