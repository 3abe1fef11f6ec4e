"""Uses a running platform as a seismologist would, and prints what ObsPy returned as JSON.

Standard input: JSON with url, token, otherZoneToken, start, end and example (Python source).
"""

import contextlib
import io
import json
import os
import sys
import warnings

from obspy import UTCDateTime
from obspy.clients.fdsn import Client
from obspy.clients.fdsn.header import FDSNNoDataException
from obspy.io.quakeml.core import _validate as is_valid_quakeml
from obspy.io.stationxml.core import validate_stationxml

given = json.load(sys.stdin)
period = {"starttime": UTCDateTime(given["start"]), "endtime": UTCDateTime(given["end"])}
everything = {"network": "*", "station": "*", "location": "*", "channel": "*", **period}


def download(query, **parameters):
    file = io.BytesIO()
    query(filename=file, **parameters)
    file.seek(0)
    return file


def finds_data(query, **parameters):
    try:
        query(**parameters)
        return True
    except FDSNNoDataException:
        return False


def describe(stream):
    return [
        {
            "id": trace.id,
            "startUs": trace.stats.starttime.ns // 1000,
            "rateHz": trace.stats.sampling_rate,
            "values": trace.data.tolist(),
        }
        for trace in stream.sort()
    ]


with warnings.catch_warnings(record=True) as caught:
    warnings.simplefilter("always", UserWarning)
    client = Client(given["url"], user=given["token"], password="unused")
    catalog = client.get_events(includearrivals=True, **period)
    inventory = client.get_stations(level="response", **period)
    stream = client.get_waveforms(**everything)
    bulk = client.get_waveforms_bulk([(*name.split("."), *period.values()) for name in {trace.id for trace in stream}])

    os.environ["TELLTALE_TOKEN"] = given["token"]
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        exec(given["example"], {})

    stranger = Client(given["url"])
    stranger.request_headers["Authorization"] = "Bearer " + given["otherZoneToken"]
    result = {
        "exampleOutput": printed.getvalue(),
        "events": [
            {
                "timeMs": event.preferred_origin().time.ns // 1_000_000,
                "lat": event.preferred_origin().latitude,
                "lon": event.preferred_origin().longitude,
                "magnitude": event.preferred_magnitude().mag,
                "picks": [pick.waveform_id.id for pick in event.picks],
            }
            for event in catalog
        ],
        "stations": [
            {"code": station.code, "lat": station.latitude, "lon": station.longitude}
            for network in inventory
            for station in network
        ],
        "counts": describe(stream),
        "bulk": describe(bulk),
        "accelerations": describe(stream.copy().remove_sensitivity(inventory)),
        "mergedTraces": len(stream.copy().merge(method=1)),
        "stationXmlErrors": [
            str(error) for error in validate_stationxml(download(client.get_stations, level="response"))[1]
        ],
        "isValidQuakeMl": is_valid_quakeml(download(client.get_events, includearrivals=True)),
        "otherZoneFinds": [
            finds_data(stranger.get_events),
            finds_data(stranger.get_stations),
            finds_data(stranger.get_waveforms, **everything),
        ],
    }
result["warnings"] = [str(each.message) for each in caught if issubclass(each.category, UserWarning)]
json.dump(result, sys.stdout)
