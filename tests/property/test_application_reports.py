"""Property tests of the frames of `/folkmoot/applied/1`."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.p2p.application_reports import decode_report, decode_request, encode_request
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed

IDS = st.binary(min_size=32, max_size=32)


@given(IDS, st.binary(max_size=31) | st.integers(0, 99) | st.none())
def test_a_request_has_two_ids(id, wrong):
    assert decode_request(encode_request(id, bytes(32))) == (id, bytes(32))
    for fields in ((wrong, id), (id, wrong)):
        with pytest.raises(Malformed):
            decode_request(encode_request(*fields))


@given(st.sampled_from(["stage", "epoch", "until"]), st.binary(max_size=8) | st.integers(-99, -1) | st.booleans())
def test_a_report_with_an_invalid_field_is_malformed(key, wrong):
    report = {"stage": "asked", "epoch": 3, "until": 1 << 44, "later": 1}
    assert decode_report(encode(report)).until == 1 << 44
    for change in ({key: wrong}, {"until": (1 << 44) + 1}):
        with pytest.raises(Malformed):
            decode_report(encode(report | change))
