"""Lists a SeedLink server's channels, and streams XX.A.00.HNZ. Arguments: host:port, and the samples to wait for."""

import json
import sys

from obspy import Stream
from obspy.clients.seedlink.basic_client import Client
from obspy.clients.seedlink.slclient import SLClient

address, samples = sys.argv[1], int(sys.argv[2])
host, port = address.split(":")
listed = [".".join(codes) for codes in Client(host, int(port)).get_info(channel="H??", level="channel")]
stream = Stream()


def on_packet(_count, packet):
    stream.append(packet.get_trace())
    return sum(len(trace) for trace in stream) >= samples


client = SLClient(timeout=60)
client.slconn.set_sl_address(address)
client.multiselect = "XX_A:00HN?.D"
client.initialize()
client.run(packet_handler=on_packet)
traces = [
    {
        "channel": trace.id,
        "startUs": trace.stats.starttime.ns // 1000,
        "rateHz": trace.stats.sampling_rate,
        "counts": trace.data.tolist(),
    }
    for trace in stream.merge()
]
print(json.dumps({"listed": listed, "traces": traces}))
