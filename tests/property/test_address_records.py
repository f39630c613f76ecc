"""Address records and their frames: what is signed is read back, and nothing else is accepted."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.p2p.address_record import (
    MAX_COUNTER,
    MAX_FRAME_BYTES,
    encode_known,
    encode_records,
    parse_frame,
    parse_record,
    select_public_addresses,
    sign_record,
)
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import derive_public_key
from tests.support.harness.strategies import letters

KEYS = st.binary(min_size=32, max_size=32)
COUNTERS = st.integers(0, MAX_COUNTER)
HOSTS = st.one_of(
    st.ip_addresses().map(lambda ip: f"/ip{ip.version}/{ip}"),
    st.lists(st.text("ab-", min_size=1, max_size=63), min_size=1, max_size=4).map(lambda x: "/dns/" + ".".join(x)),
    st.text(letters, max_size=8),
)
ADDRESSES = st.lists(st.builds("{}/tcp/{}".format, HOSTS, st.integers(0, 70_000)), max_size=8)
RECORDS = st.builds(sign_record, KEYS, COUNTERS, ADDRESSES.map(select_public_addresses))


@pytest.mark.slow
@given(RECORDS)
def test_record_is_read_back(record):
    assert [parse_record(data) for data in parse_frame(encode_records([record]))] == [record]


@pytest.mark.slow
@given(st.dictionaries(KEYS, COUNTERS))
def test_counters_are_read_back(counters):
    assert parse_frame(encode_known(counters)) == counters


@given(RECORDS, st.integers(1, 255))
def test_record_with_any_changed_byte_is_refused(record, mask):
    for index in range(len(record.encoded)):
        changed = bytearray(record.encoded)
        changed[index] ^= mask
        with pytest.raises(Malformed):
            parse_record(bytes(changed))


@given(RECORDS)
def test_record_that_names_another_node_than_its_signer_is_refused(record):
    _, *rest = decode(record.encoded, 1024)
    with pytest.raises(Malformed, match="not signed by the node that it names"):
        parse_record(encode([derive_public_key(record.node), *rest]))


@pytest.mark.parametrize(
    ("counter", "addresses"), [(1 << 63, []), (-1, []), (True, []), (1, ["a"] * 5), (1, [b"a"]), (1, ["a" * 1000])]
)
def test_signed_record_beyond_the_limits_is_refused(counter, addresses):
    with pytest.raises(Malformed):
        parse_record(sign_record(bytes(32), counter, addresses).encoded)


@pytest.mark.parametrize(
    "frame",
    [
        ["known", [[bytes(32), 1]] * 1025],
        ["known", [[bytes(31), 1]]],
        ["known", [[bytes(32), 1 << 63]]],
        ["records", [b""] * 65],
        ["records", ["text"]],
        ["other", []],
    ],
)
def test_frame_beyond_the_limits_is_refused(frame):
    with pytest.raises(Malformed):
        parse_frame(encode(frame))


def test_largest_records_and_frames_fit():
    names = [f"/dns/{letter * 63}.{'b' * 63}.{'c' * 63}.{'d' * 14}/tcp/4747" for letter in "efgh"]
    record = sign_record(bytes(32), MAX_COUNTER, select_public_addresses(names))
    assert len(parse_record(record.encoded).addresses) == 4
    assert len(encode_records([record] * 64)) <= MAX_FRAME_BYTES
    assert len(parse_frame(encode_known({n.to_bytes(32): MAX_COUNTER for n in range(2000)}))) == 1024


def test_record_has_only_public_addresses_and_names_first():
    name, ip4, ip6 = "/dns/mill.example.org/tcp/443", "/ip4/11.0.0.1/tcp/4747", "/ip6/2a00:1::5/tcp/4747"
    unusable = ["/ip4/192.168.1.2/tcp/4747", "/ip4/11.0.0.1/tcp/25", "/dns/mill.local/tcp/443", "/ip4/11.0.0.1/udp/443"]
    assert select_public_addresses([*unusable, ip6, ip4, name, name]) == (name, ip4, ip6)
