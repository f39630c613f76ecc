"""Properties of the requests to be called, and of what a node concludes from the answers."""

import contextlib

from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.p2p.call_back import decode_answer, decode_request, encode_answer, encode_request
from folkmoot.engine.p2p.reach_findings import CallResult, judge_calls
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed

IPS = st.sampled_from(["192.0.2.1", "192.0.2.2", "2001:db8::1"])
FIELDS = st.one_of(st.integers(-1, 70_000), st.booleans(), st.binary(max_size=17), st.none(), st.text("ab", max_size=3))


@given(st.integers(1, 65_535), st.none() | st.ip_addresses().map(str))
def test_frames_survive_encoding(port: int, ip: str | None) -> None:
    assert decode_request(encode_request(port)) == port
    assert decode_answer(encode_answer(ip)) == ip


@given(st.sampled_from(["call", "called", "declined"]), st.lists(FIELDS, max_size=2))
def test_only_the_encoding_of_a_valid_frame_is_accepted(word: str, fields: list[object]) -> None:
    data = encode([word, *fields])
    with contextlib.suppress(Malformed):
        port = decode_request(data)
        assert (encode_request(port), type(port), 0 < port < 65_536) == (data, int, True)
    with contextlib.suppress(Malformed):
        assert encode_answer(decode_answer(data)) == data


@given(st.lists(st.builds(CallResult, st.binary(max_size=1), IPS, st.booleans()), min_size=1, max_size=4), st.sets(IPS))
def test_success_needs_an_arrival_at_an_advertised_address(calls: list[CallResult], advertised: set[str]) -> None:
    finding = judge_calls(None, calls, advertised, 7)
    assert finding is not None
    assert (finding.state == "reachable") == any(call.arrived and call.ip in advertised for call in calls)
    assert finding.state == judge_calls(None, calls[::-1], advertised, 7).state
    assert finding.seen_at not in advertised
