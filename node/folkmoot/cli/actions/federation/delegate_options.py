"""Write the `--delegate` options of a suggested `moot federation join`."""

from collections.abc import Iterable

from folkmoot.cli.terminal.formatting import clean_text
from folkmoot.client.connection import Client
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.schemas import MemberAnswer
from folkmoot.views.schemas.mandates import MandateAnswer, VoiceAnswer
from folkmoot_protocol.ids import format_did_key


def format_delegate_options(client: Client, council: str, people: Iterable[bytes]) -> str:
    """Return the options that agree to the people with these keys as delegates of the council with this id."""
    path = f"/v1/councils/{council}"
    names = {member.person: member.name for member in client.get(f"{path}/roll", list[MemberAnswer])}
    # Other communes' computers may know a delegate only by the commune that she represents.
    voices = client.get(f"{path}/voices", list[VoiceAnswer])
    names |= {voice.person: voice.council_name for voice in voices if voice.state == "speaks"}
    candidates = (names.get(format_did_key(person), "NAME") for person in people)
    return " ".join(f"--delegate {quote_argument(clean_text(name))}" for name in candidates)


def suggest_delegate_options(client: Client, mandate: MandateAnswer) -> str:
    """Return the options that agree to the delegates with the most support, or else that offer to be the delegate."""
    from folkmoot.client.parent_motions import list_mandate_motions

    motions = list_mandate_motions(client, mandate)
    if not motions:
        return "--delegate me"
    people = [bytes.fromhex(delegate["person"]) for delegate in motions[0].effect["delegates"]]
    return format_delegate_options(client, mandate.council, people)
