"""Tests of texts with which someone offers a device or a teller to a council: they contain proofs, and detect typing
errors.
"""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.serialization.invitation_ticket import parse_ticket
from folkmoot.engine.serialization.key_offers import (
    PASS_PREFIX,
    CouncilAddress,
    DelegateOffer,
    DeviceOffer,
    DevicePass,
    TellerOffer,
    parse_seat_invitation,
)
from folkmoot_protocol.council.operations.kinds import TellerKeys, enrolment_message, node_message, teller_message
from folkmoot_protocol.council.rules import VERSIONS
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import b58encode
from folkmoot_protocol.keys import (
    ENROLMENT_DOMAIN,
    NODE_DOMAIN,
    POSSESSION_DOMAIN,
    TELLER_DOMAIN,
    derive_public_key,
    sign,
)
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.federations import make_delegate

PERSON, DEVICE, HOST, TELLING = (seed("offer", name) for name in ("person", "device", "host", "teller"))
CONTEXT = seed("offer", "context")


def make_device_offer(*, node: bool = True) -> DeviceOffer:
    message = enrolment_message(CONTEXT, derive_public_key(PERSON), derive_public_key(DEVICE))
    return DeviceOffer(
        membership=CONTEXT,
        person=derive_public_key(PERSON),
        device=derive_public_key(DEVICE),
        grant=sign(PERSON, ENROLMENT_DOMAIN, message),
        possession=sign(DEVICE, POSSESSION_DOMAIN, message),
        node=derive_public_key(HOST) if node else None,
        node_possession=sign(HOST, NODE_DOMAIN, node_message(CONTEXT, derive_public_key(HOST))) if node else None,
        addresses=("/ip4/192.0.2.7/tcp/4747",) if node else (),
    )


def make_teller_offer() -> TellerOffer:
    key, node = derive_public_key(TELLING), derive_public_key(HOST)
    possession = sign(TELLING, TELLER_DOMAIN, teller_message(CONTEXT, key, node))
    return TellerOffer(CONTEXT, TellerKeys(key, node, possession, ["/ip4/192.0.2.7/tcp/4747"]))


def make_pass() -> DevicePass:
    nodes = ((derive_public_key(HOST), ("/ip4/192.0.2.7/tcp/4747",)), (derive_public_key(TELLING), ()))
    return DevicePass(CONTEXT, "Mill", seed("membership"), derive_public_key(DEVICE), seed("epoch"), 41, nodes)


def make_address() -> CouncilAddress:
    return CouncilAddress(CONTEXT, "The valley", make_pass().nodes)


def make_delegate_offer() -> DelegateOffer:
    return DelegateOffer(CONTEXT, seed("parent"), make_delegate(Person("Eva"), CONTEXT, seed("parent")), "Eva")


def test_offers_are_read_as_they_were_made() -> None:
    assert CouncilAddress.parse(make_address().text()) == make_address()
    assert DelegateOffer.parse(make_delegate_offer().text()) == make_delegate_offer()
    assert DevicePass.parse(make_pass().text()) == make_pass()
    newer = replace(make_pass(), newer=True)
    assert DevicePass.parse(f"  {newer.text()[:40]}\n{newer.text()[40:]}") == newer
    for node in (True, False):
        assert DeviceOffer.parse(make_device_offer(node=node).text()) == make_device_offer(node=node)
    assert TellerOffer.parse(make_teller_offer().text()) == make_teller_offer()
    folded = make_device_offer().text()
    assert DeviceOffer.parse(f"  <{folded[:50]}\n> {folded[50:90]}\u200b{folded[90:]}>. ") == make_device_offer()


@given(st.data())
def test_every_wrong_letter_is_found(data: st.DataObject) -> None:
    text = data.draw(
        st.sampled_from(
            [
                make_device_offer().text(),
                make_teller_offer().text(),
                make_pass().text(),
                make_address().text(),
                make_delegate_offer().text(),
            ]
        )
    )
    at = data.draw(st.integers(0, len(text) - 1))
    letter = data.draw(
        st.sampled_from("123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz").filter(lambda c: c != text[at])
    )
    wrong = text[:at] + letter + text[at + 1 :]
    kinds = {
        "mootdelegate1": DelegateOffer,
        "mootdevice1": DeviceOffer,
        "mootteller1": TellerOffer,
        "mootpass1": DevicePass,
        "mootway1": CouncilAddress,
    }
    kind = next(kind for prefix, kind in kinds.items() if text.startswith(prefix))
    with pytest.raises(Malformed):
        kind.parse(wrong)


def test_offers_with_invalid_signatures_are_refused() -> None:
    import msgspec

    whole = make_device_offer()
    for wrong in (
        replace(whole, grant=whole.possession),
        replace(whole, possession=whole.grant),
        replace(whole, membership=bytes(32)),
        replace(whole, node_possession=whole.grant),
    ):
        with pytest.raises(Malformed, match="its content is not valid"):
            DeviceOffer.parse(wrong.text())
    stolen = TellerOffer(bytes(32), make_teller_offer().teller)
    with pytest.raises(Malformed, match="its content is not valid"):
        TellerOffer.parse(stolen.text())
    forged = TellerOffer(CONTEXT, msgspec.structs.replace(make_teller_offer().teller, possession=bytes(64)))
    with pytest.raises(Malformed, match="its content is not valid"):
        TellerOffer.parse(forged.text())


def test_a_delegate_represents_one_council_in_one_other() -> None:
    for wrong in (
        replace(make_delegate_offer(), parent=CONTEXT),
        replace(make_delegate_offer(), child=seed("another")),
        replace(make_delegate_offer(), child=b"short"),
    ):
        with pytest.raises(Malformed, match="its content is not valid"):
            DelegateOffer.parse(wrong.text())


def test_invalid_pass_is_refused() -> None:
    for wrong in (
        replace(make_pass(), depth=-1),
        replace(make_pass(), nodes=()),
        replace(make_pass(), nodes=((b"short", ()),)),
        replace(make_pass(), nodes=make_pass().nodes * 5),
        replace(make_pass(), device=b"short"),
    ):
        with pytest.raises(Malformed, match="looks like a pass"):
            DevicePass.parse(wrong.text())
    with pytest.raises(Malformed, match="would start with 'mootpass1'"):
        DevicePass.parse(make_device_offer().text())


def test_a_pass_to_newer_rules_is_a_ticket_of_another_version_for_older_programs() -> None:
    """A pass is a text with which a new device may download the council. One for a council with newer rules has another
    beginning.

    Older programs read everything that does not begin with `mootpass1` as an invitation code.
    """
    for newer in range(1, len(VERSIONS)):
        text = replace(make_pass(), newer=newer).text()
        assert not text.startswith(PASS_PREFIX)
        assert DevicePass.is_pass(text)
        assert DevicePass.parse(text).newer == newer
        with pytest.raises(Malformed) as caught:
            parse_ticket(text)
        assert caught.value.rule == "ticket-version"


def test_incomplete_council_address_is_refused() -> None:
    for wrong in (
        replace(make_address(), council=b"short"),
        replace(make_address(), nodes=()),
        replace(make_address(), nodes=make_address().nodes * 5),
    ):
        with pytest.raises(Malformed, match="looks like an invitation to a federation"):
            CouncilAddress.parse(wrong.text())


def test_other_kinds_of_texts_are_identified() -> None:
    with pytest.raises(Malformed, match="would start with 'mootdevice1'"):
        DeviceOffer.parse(make_teller_offer().text())
    with pytest.raises(Malformed, match="would start with 'mootteller1'"):
        TellerOffer.parse(make_device_offer().text())
    with pytest.raises(Malformed, match="too long"):
        DeviceOffer.parse("mootdevice1" + "1" * 9000)
    for text in ("mootdevice1", "mootteller1" + b58encode(b"abc")):
        with pytest.raises(Malformed):
            (DeviceOffer if "device" in text else TellerOffer).parse(text)


def test_council_address_is_found_in_a_message_however_it_was_copied() -> None:
    address = CouncilAddress(bytes(32), "The valley", ((bytes(32), ("/ip4/127.0.0.1/tcp/4747",)),))
    text = address.text()
    assert parse_seat_invitation(text) == (address, "")
    assert parse_seat_invitation(f"Mill invites you.\n\n{text}\n") == (address, "Mill invites you.")
    assert parse_seat_invitation(f"Come!\n{text}\nBest wishes") == (address, "Come!")
    assert parse_seat_invitation(f"Come! {text[:40]}\n{text[40:]}") == (address, "Come!")
    for invalid in ("", "Come!", text[:-3], "mootway1"):
        with pytest.raises(Malformed):
            parse_seat_invitation(invalid)
