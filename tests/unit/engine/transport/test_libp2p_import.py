"""Tests: libp2p is loaded without the modules that only its other transports need; other programs can still import
these.
"""

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[4]

PROGRAM = """
import sys
from folkmoot.engine.transport.libp2p_import import UNUSED_LIBRARIES, import_libp2p

import_libp2p()
import libp2p
import folkmoot.engine.transport.gossipsub, folkmoot.engine.transport.incoming_streams

loaded = {name.partition(".")[0] for name in sys.modules}
assert not loaded & UNUSED_LIBRARIES, loaded & UNUSED_LIBRARIES
from multiaddr.resolvers import DNSResolver

DNSResolver()  # made for each host; as shipped it fails on a computer that knows no name server
from libp2p.crypto import exceptions, keys, pb, serialization

shown = pb.crypto_pb2.PublicKey(key_type=keys.KeyType.Secp256k1.value, data=b"\x02" + bytes(32))
try:
    serialization.deserialize_public_key(shown.SerializeToString())
except exceptions.MissingDeserializerError:
    import zeroconf  # nobody here has a key of that sort, and no stand-in may take one for good

assert zeroconf.Zeroconf.__module__.startswith("zeroconf")
try:
    import httpx.no_such_module
except ModuleNotFoundError:
    print("whole")
"""


@pytest.mark.slow
def test_unused_parts_of_libp2p_are_loaded_only_on_demand() -> None:
    done = subprocess.run([sys.executable, "-c", PROGRAM], cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.stdout == "whole\n", done.stderr
