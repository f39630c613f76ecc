from base64 import b32encode

import pytest

from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import (
    b58decode,
    b58encode,
    digest,
    format_did_key,
    format_node_key,
    format_operation_id,
    parse_did_key,
    parse_node_key,
    parse_operation_id,
)
from folkmoot_protocol.keys import derive_public_key
from tests.support.harness.table_tests import for_each_row

KEY = derive_public_key(bytes(range(32)))
OTHER = derive_public_key(bytes(32))


def test_digest_is_sha256() -> None:
    # FIPS 180-4, the empty message
    assert digest(b"").hex() == "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"


@pytest.mark.parametrize(
    ("data", "text"),
    [
        # draft-msporny-base58-03, section 5
        (b"Hello World!", "2NEpo7TZRRrLZSi2U"),
        (
            b"The quick brown fox jumps over the lazy dog.",
            "USm3fpXnKG5EUBx2ndxBDMPVciP5hGey2Jh4NDv6gmeo1LkMeiKrLJUUBk6Z",
        ),
        (bytes.fromhex("0000287fb4cd"), "11233QC4"),
        (b"", ""),
        (b"\0", "1"),
        (b"\0\0\0", "111"),
    ],
)
def test_base58_is_encoded_and_decoded(data: bytes, text: str) -> None:
    assert b58encode(data) == text
    assert b58decode(text) == data


@pytest.mark.parametrize("text", ["0", "O", "I", "l", "2NEpo7TZ RRrLZSi2U", "ß", "٣"])
def test_base58_refuses_letters_that_it_does_not_have(text: str) -> None:
    with pytest.raises(Malformed) as caught:
        b58decode(text)
    assert caught.value.rule == "base58"


def test_text_forms_follow_the_cid_did_key_and_peer_id_standards() -> None:
    assert format_operation_id(KEY).startswith("bafyrei")
    assert len(format_operation_id(KEY)) == 59
    assert format_did_key(KEY).startswith("did:key:z6Mk")
    assert format_node_key(KEY).startswith("12D3KooW")
    # https://w3c-ccg.github.io/did-key-spec/, test vector of an Ed25519 key
    known = "did:key:z6MkiTBz1ymuepAQ4HEHYSF1H8quG5GLVVQR3djdX3mDooWp"
    assert format_did_key(parse_did_key(known)) == known
    # the identity CID of dag-cbor's empty map: SHA-256 of a0
    assert format_operation_id(digest(b"\xa0")) == "bafyreigbtj4x7ip5legnfznufuopl4sg4knzc2cof6duas4b3q2fy6swua"


@pytest.mark.parametrize("key", [KEY, OTHER, bytes(32), b"\xff" * 32])
def test_text_forms_are_parsed_back(key: bytes) -> None:
    assert parse_operation_id(format_operation_id(key)) == key
    assert parse_did_key(format_did_key(key)) == key
    assert parse_node_key(format_node_key(key)) == key


@for_each_row(
    "text",
    [
        "",
        "b",
        "bafyrei",
        format_operation_id(KEY)[:-1],
        format_operation_id(KEY) + "a",
        format_operation_id(KEY).upper(),
        "c" + format_operation_id(KEY)[1:],
        format_operation_id(KEY)[:-1] + "1",  # not a base32 character
        "b" + "ä" * 58,
        "bafybei" + format_operation_id(KEY)[7:],  # dag-pb
        # 58 letters of base32 carry two bits more than 36 bytes: they must be zero
        format_operation_id(bytes(32))[:-1] + "b",
    ],
)
def test_invalid_operation_ids_are_refused(text: str) -> None:
    with pytest.raises(Malformed, match="is not an id") as caught:
        parse_operation_id(text)
    assert caught.value.rule == "operation-text"


def test_a_short_id_is_refused_with_the_way_to_the_whole_one() -> None:
    with pytest.raises(Malformed, match="add --json"):
        parse_operation_id(format_operation_id(KEY)[:15])


@for_each_row(
    "text",
    [
        "",
        "did:key:",
        "did:key:z",
        "did:web:example.org",
        format_did_key(KEY)[:-1],
        format_did_key(KEY) + "1",
        format_did_key(KEY)[:9] + "1" + format_did_key(KEY)[9:],
        "did:key:z" + b58encode(b"\xec\x01" + KEY),  # X25519
        "did:key:z" + "1" * 200,
        format_node_key(KEY),
    ],
)
def test_invalid_person_keys_are_refused(text: str) -> None:
    with pytest.raises(Malformed, match="is not a person's key") as caught:
        parse_did_key(text)
    assert caught.value.rule == "person-text"


@pytest.mark.parametrize(
    "text",
    [
        "bafzaajaiaejcaaabaibqibiga4eascqlbqgq4dyqcejbgfavcylrqgi2dmob2hq7",
        "k51qzi5uqu5dg6lcd99r9gmb963kgugjinxxggwy7o93oagk3f2eg3qcjh7127",
        "z5AanNVJCxnEqQ9KP9koaF6xykEXRE9nhMban3nhpPeJrALeBeD32Hk",
        "12D3KooW9pP4Seg3kZYhySpuVjn1RPdQBsUFZKiFxGMGQN5MeL6A",
    ],
)
def test_every_form_of_a_peer_id_is_parsed(text: str) -> None:
    """Other programs with libp2p show the id of a peer as a CIDv1 in base32, base36 or base58, or in the older form."""
    assert parse_node_key(text) == bytes(range(32))


@for_each_row(
    "text",
    [
        "",
        "12D3KooW",
        format_operation_id(KEY),
        "bafzaajaiaejcaaabaibqibiga4eascqlbqgq4dyqcejbgfavcylrqgi2dmob2hq",
        "bafzaajaiaejc0",
        "b",
        format_node_key(KEY)[:-1],
        "1" + format_node_key(KEY),
        "1" * 200,
        b58encode(b"\x12\x20" + KEY),  # a hashed key, as of RSA
        format_did_key(KEY)[9:],
    ],
)
def test_invalid_node_keys_are_refused(text: str) -> None:
    with pytest.raises(Malformed, match="is not a node's PeerId") as caught:
        parse_node_key(text)
    assert caught.value.rule == "peer-text"


def test_character_outside_the_alphabet_is_refused() -> None:
    for make, parse in (
        (format_operation_id, parse_operation_id),
        (format_did_key, parse_did_key),
        (format_node_key, parse_node_key),
    ):
        text = make(KEY)
        with pytest.raises(Malformed):
            parse(text[:20] + "0" + text[21:])


def test_keys_of_another_length_or_type_are_refused() -> None:
    for key in (KEY[:-1], KEY + b"\0"):
        with pytest.raises(Malformed):
            parse_did_key(format_did_key(key))
        with pytest.raises(Malformed):
            parse_node_key(format_node_key(key))
    peer = b58decode(format_node_key(KEY))
    with pytest.raises(Malformed):
        parse_node_key(b58encode(peer[:3] + b"\2" + peer[4:]))  # the type of secp256k1
    assert parse_node_key("b" + b32encode(b"\x01\x72" + peer).decode().lower()) == KEY
    with pytest.raises(Malformed):
        parse_node_key("b" + b32encode(b"\x01\x71" + peer).decode().lower())  # the codec of an operation's id
