"""Property tests of the request of `/folkmoot/above/1`."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.p2p.above import decode_request, encode_request
from folkmoot_protocol.errors import Malformed

IDS = st.binary(min_size=32, max_size=32)


@pytest.mark.slow
@given(IDS, st.none() | IDS)
def test_request_survives_encoding(council, id):
    assert decode_request(encode_request(council, id)) == (council, id)


@given(st.binary(max_size=31) | st.integers(0, 99) | st.booleans())
def test_request_with_anything_but_ids_is_malformed(wrong):
    for fields in ((wrong, None), (bytes(32), wrong)):
        with pytest.raises(Malformed):
            decode_request(encode_request(*fields))
