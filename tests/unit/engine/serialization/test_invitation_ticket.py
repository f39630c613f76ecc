import re
from dataclasses import replace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from folkmoot.engine.serialization.invitation_ticket import (
    NEWER_RULES_VERSION,
    TICKET_VERSION,
    Ticket,
    TicketNode,
    format_ticket,
    parse_ticket,
    qr_png,
    qr_svg,
    qr_text,
    select_addresses,
)
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed, Misuse
from folkmoot_protocol.ids import format_node_key
from folkmoot_protocol.keys import derive_public_key
from tests.support.harness.strategies import letters
from tests.support.harness.table_tests import for_each_row

NODE = derive_public_key(bytes(range(32)))
TICKET = Ticket(
    council=b"\x01" * 32,
    name="Nachbarschaft Süd",
    invitation=b"\x02" * 32,
    seed=b"\x03" * 32,
    depth=17,
    epoch=3,
    nodes=(TicketNode(NODE, ("/ip4/192.0.2.7/tcp/4747", "/dns4/hall.example/tcp/4747")),),
)

keys = st.binary(min_size=32, max_size=32)
tickets = st.builds(
    Ticket,
    council=keys,
    name=st.text(letters, max_size=60),
    invitation=keys,
    seed=keys,
    depth=st.integers(1, 1 << 40),
    epoch=st.integers(0, 1 << 40),
    nodes=st.lists(
        st.builds(
            TicketNode,
            keys,
            st.lists(st.sampled_from(["/ip4/10.0.0.1/tcp/1", "/ip6/::1/tcp/2"]), max_size=8).map(tuple),
        ),
        max_size=8,
    ).map(tuple),
    version=st.sampled_from([TICKET_VERSION, NEWER_RULES_VERSION, NEWER_RULES_VERSION + 1]),
)


def get_refusal_rule(text: str) -> str:
    with pytest.raises(Malformed) as error:
        parse_ticket(text)
    assert re.fullmatch(r"['A-Z].*[.]", error.value.message)
    return error.value.rule


@given(tickets)
def test_a_ticket_is_read_as_it_was_written(ticket: Ticket) -> None:
    assert parse_ticket(format_ticket(ticket)) == ticket


def test_ticket_selects_the_first_eight_usable_addresses() -> None:
    bridges = [f"/ip4/172.{number}.0.1/tcp/4747" for number in range(17, 32)]
    odd = ["", "$(date)", "/ip4/192.0.2.7/udp/4747/quic-v1", f"/ip4/192.0.2.7/tcp/1/p2p/{format_node_key(bytes(32))}"]
    assert select_addresses(NODE, [*odd, *bridges]) == tuple(bridges[:8])


def test_longest_ticket_fits_into_a_qr_code() -> None:
    longest = [f"/dns4/{'a' * 10}{number}/tcp/1" for number in range(8)] + [f"/dns4/{'a' * 63}.{'b' * 63}/tcp/4747"] * 2
    nodes = tuple(TicketNode(NODE, select_addresses(NODE, longest)) for _ in range(8))
    ticket = replace(TICKET, name="\U0001f33b" * 80, nodes=nodes, depth=1 << 60, epoch=1 << 60)
    assert parse_ticket(format_ticket(ticket)) == ticket
    assert qr_text(ticket)


@pytest.mark.parametrize("between", ["-\n ", "\n> ", "=\n", "\u200b", "\u00ad"])
def test_ticket_is_read_despite_capitals_and_line_breaks(between: str) -> None:
    text = format_ticket(TICKET)
    spread = between.join(text[start : start + 7] for start in range(0, len(text), 7))
    assert parse_ticket(f"  <{spread.upper()}>.\n") == TICKET


def test_lookalike_letters_in_a_ticket_are_accepted() -> None:
    text = format_ticket(TICKET)
    head, body = text[:5], text[5:]
    assert "0" in body
    assert "1" in body
    assert parse_ticket(head + body.replace("0", "O").replace("1", "l")) == TICKET
    assert parse_ticket("M00Tl" + body) == TICKET


@pytest.mark.slow
@settings(max_examples=100)
@given(st.data())
def test_any_mistyped_letter_is_found(data: st.DataObject) -> None:
    text = format_ticket(TICKET)
    index = data.draw(st.integers(9, len(text) - 1))
    letter = data.draw(st.sampled_from([a for a in "0123456789abcdefghjkmnpqrstvwxyz" if a != text[index]]))
    assert get_refusal_rule(text[:index] + letter + text[index + 1 :]) == "ticket-checksum"


@given(st.integers(5, len(format_ticket(TICKET)) - 1))
def test_truncated_ticket_is_reported_as_incomplete(kept: int) -> None:
    text = format_ticket(TICKET)[:kept]
    # If a ticket has lost its length letters, no one can tell how much is missing.
    assert get_refusal_rule(text) in (("ticket-length",) if kept > 9 else ("ticket-length", "ticket-checksum"))


def test_an_invalid_ticket_is_identified_as_such() -> None:
    assert get_refusal_rule("") == "ticket"
    assert get_refusal_rule("bafyrei" * 5) == "ticket"
    assert get_refusal_rule("moot1" + "a" * 20_000) == "ticket"
    assert get_refusal_rule("mootdevice1" + "a" * 20) == "ticket"
    assert get_refusal_rule("moot join " + format_ticket(TICKET)) == "ticket"
    assert get_refusal_rule("moot2" + format_ticket(TICKET)[5:]) == "ticket-version"
    assert get_refusal_rule(format_ticket(TICKET)[:30] + "u" + format_ticket(TICKET)[31:]) == "ticket-letter"


def _encode_raw_ticket(value: object) -> str:
    """Return an invitation code (ticket) that contains this value, with the correct length and checksum."""
    from hashlib import sha256

    alphabet = "0123456789abcdefghjkmnpqrstvwxyz"
    data = encode(value)
    data += sha256(b"moot1" + data).digest()[:5]
    bits = "".join(f"{byte:08b}" for byte in data)
    bits += "0" * (-len(bits) % 5)
    letters = [alphabet[int(bits[start : start + 5], 2)] for start in range(0, len(bits), 5)]
    length = f"{len(letters):020b}"
    return (
        "moot1" + "".join(alphabet[int(length[start : start + 5], 2)] for start in range(0, 20, 5)) + "".join(letters)
    )


GOOD: list[object] = [1, b"c" * 32, "name", b"i" * 32, b"s" * 32, 1, 0, [[NODE, ["/ip4/10.0.0.1/tcp/1"]]]]


def test_hand_encoded_ticket_is_parsed() -> None:
    assert parse_ticket(_encode_raw_ticket(GOOD)).name == "name"


@for_each_row(
    ("place", "value"),
    [
        (1, b"short"),
        (2, 7),
        (4, "text"),
        (5, 0),
        (6, -1),
        (7, None),
        (7, [[NODE, []]] * 9),
        (7, [[NODE]]),
        (7, [[b"k", []]]),
        (7, [[NODE, ["/ip4/10.0.0.1/tcp/1"] * 9]]),
        (7, [[NODE, [3]]]),
        (7, [[NODE, ["/ip4/10.0.0.1/tcp/1/p2p/12D3KooWGzh44MQYSmyC9c5YFkJCEaD4kyBUjMFbAfVLt2Gn9C5s"]]]),
    ],
)
def test_ticket_with_an_invalid_field_is_refused(place: int, value: object) -> None:
    fields = list(GOOD)
    fields[place] = value
    assert get_refusal_rule(_encode_raw_ticket(fields)) in ("ticket", "peer-text")


def test_ticket_with_an_invalid_address_is_refused() -> None:
    assert get_refusal_rule(_encode_raw_ticket([*GOOD[:7], [[NODE, ["nowhere"]]]])) == "address"


def test_a_ticket_of_another_version_or_shape_is_refused() -> None:
    for later in (23, True, "2", [1]):
        assert get_refusal_rule(_encode_raw_ticket([later, *GOOD[1:]])) == "ticket-version"
    assert get_refusal_rule(_encode_raw_ticket("moot")) == "ticket-version"
    assert get_refusal_rule(_encode_raw_ticket(GOOD[:7])) == "ticket"


def test_an_unreadable_ticket_is_not_created() -> None:
    with pytest.raises(Misuse):
        format_ticket(Ticket(b"", "", b"", b"", 1, 0, ()))


def test_repr_hides_the_seed() -> None:
    assert TICKET.seed.hex() not in repr(TICKET)
    assert repr(TICKET.seed) not in repr(TICKET)


def test_the_author_of_requests_is_the_invitations_key() -> None:
    assert TICKET.author == derive_public_key(b"\x03" * 32)


def test_ticket_is_rendered_as_a_qr_code() -> None:
    assert "▄" in qr_text(TICKET)
    assert qr_svg(TICKET).startswith("<svg")
    assert qr_png(TICKET).startswith(b"\x89PNG")
