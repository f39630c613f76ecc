"""Every code that people send each other is read as it was written, however a message has wrapped it."""

from random import Random

import pytest

from folkmoot.cli.actions.bundle_files import open_bundle
from folkmoot.cli.commands.join import _parse_invitation
from folkmoot.cli.terminal.text_options import read_message
from folkmoot.engine.serialization.bundles import NodeLogHeads, format_slip, parse_slip
from folkmoot.engine.serialization.key_offers import CouncilAddress, DevicePass, parse_seat_invitation
from folkmoot.engine.serialization.seat_application import format_application, pack_application, read_application
from folkmoot.runtime.gateway.invitation import GatewayInvitation, format_invitation, parse_invitation
from folkmoot_protocol.council.operations.seats import ApplicationParts
from folkmoot_protocol.errors import Malformed

KEY = bytes(range(32))
NODES = ((KEY, ("/ip4/127.0.0.1/tcp/1",)),)
BUNDLE = b"\0\0" + Random(1).randbytes(300)
APPLICATION = ApplicationParts(KEY * 9, (KEY * 5,))
ADDRESS = CouncilAddress(KEY, "Valley", NODES)
PASS = DevicePass(KEY, "Mill", KEY, KEY, KEY, 3, NODES, 0)
HEADS = NodeLogHeads(KEY, (KEY,))
GATE = GatewayInvitation(KEY, 443, "mill", KEY[:16])


def read_slip(file):
    with open_bundle(str(file)) as stream:
        return stream.read()


CODES = {
    "slip": (format_slip(BUNDLE), BUNDLE, read_slip),
    "application": (
        format_application(pack_application(APPLICATION)),
        APPLICATION,
        lambda file: read_application(file.read_bytes()),
    ),
    "federation": (ADDRESS.text(), ADDRESS, lambda file: parse_seat_invitation(read_message(str(file)))[0]),
    "pass": (PASS.text(), PASS, lambda file: _parse_invitation(read_message(str(file)))),
    "heads": (HEADS.text(), HEADS, lambda file: NodeLogHeads.parse(read_message(str(file)))),
    "gate": (format_invitation(GATE), GATE, lambda file: parse_invitation(read_message(str(file)))),
}


def send(code, random):
    """Return the bytes of a message with a code, as some mail program or editor saves it."""
    width = random.choice((20, 72, len(code)))
    lines = [
        *random.choice(([], ["Grüß dich, Ana!", ""], ["Here it is:"])),
        *(code[start : start + width] for start in range(0, len(code), width)),
        *random.choice(([], ["-- ", "Sent from my phone"], ["Ben"], ["Liebe Grüße"])),
    ]
    quote = random.choice(("", "> ", "> > "))
    text = random.choice(("\n", "\r\n")).join(quote + line for line in lines)
    return text.encode(random.choice(("utf-8", "utf-8-sig", "utf-16", "windows-1252")))


@pytest.mark.parametrize("kind", CODES)
def test_a_code_survives_its_message_but_not_a_typing_error(kind, tmp_path):
    code, value, read = CODES[kind]
    random = Random(kind)
    file = tmp_path / "message.txt"
    for _ in range(40):
        file.write_bytes(send(code, random))
        assert read(file) == value
        at = random.randrange(12, len(code) - 2)
        wrong = random.choice([letter for letter in "abcd" if letter != code[at].lower()])
        file.write_bytes(send(code[:at] + wrong + code[at + 1 :], random))
        with pytest.raises(Malformed):
            read(file)


def test_a_second_slip_in_a_message_is_not_ignored():
    slip = format_slip(BUNDLE)
    assert parse_slip(f"The text starts with mootslip1:\n{slip}\n> {slip}") == BUNDLE
    with pytest.raises(Malformed, match="Enter one at a time"):
        parse_slip(f"{slip}\n{format_slip(BUNDLE[1:])}")
