"""Find out that a delegate's mandate has ended, also where this node's copy of the log stopped
before it could say so.
"""

from collections.abc import Callable
from typing import NamedTuple

from msgspec.structs import replace

from folkmoot.client.connection import Client
from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import format_local_time
from folkmoot.views.schemas import CouncilLine, MemberAnswer
from folkmoot.views.schemas.mandates import MandateAnswer, VoiceAnswer


class EndedMandate(NamedTuple):
    """A person's last mandate in the council `parent`, and the sentences that tell her of its end."""

    parent: CouncilLine
    voice: VoiceAnswer
    words: str


def _format_end(at: int) -> str:
    return f"on {format_local_time(at)}"


def list_ended_mandates(
    client: Client, person: str, name: str, format_end: Callable[[int], str] = _format_end
) -> list[EndedMandate]:
    """List the councils in which all mandates of the person with this `did:key` and name have ended,
    current ones first.

    format_end: words a time (ms) to follow "ended".
    """
    lines = {one.council: one for one in client.get("/v1/councils", list[CouncilLine])}
    ended = (_find_end(client, lines, line, person, name, format_end) for line in lines.values())
    return sorted(filter(None, ended), key=lambda one: not one.parent.current)


def check_old_copy(client: Client, line: CouncilLine, person: str, name: str, rule: str) -> None:
    """Raise `Refused` with this rule if a council is not updated here, and a person's mandate there has ended."""
    for ended in () if line.current else list_ended_mandates(client, person, name):
        if ended.parent.council == line.council:
            raise Refused(rule, ended.words)


def _find_end(
    client: Client,
    lines: dict[str, CouncilLine],
    parent: CouncilLine,
    person: str,
    name: str,
    format_end: Callable[[int], str],
) -> EndedMandate | None:
    voices = client.get(f"/v1/councils/{parent.council}/voices", list[VoiceAnswer])
    own = sorted((replace(one, name=name) for one in voices if one.person == person), key=lambda one: one.until)
    others = {id: line for id, line in lines.items() if id != parent.council}  # Seats can form a circle.
    reasons = [_find_reason(client, others, parent.council, voice, format_end) for voice in own]
    if not own or None in reasons:
        return None
    words = f"{name}'s mandate for {own[-1].council_name} in {parent.name} {reasons[-1]}."
    news = "" if parent.current else f" This computer's copy of {parent.name} gets no more news."
    return EndedMandate(parent, own[-1], words + news)


def _find_reason(
    client: Client, lines: dict[str, CouncilLine], parent: str, voice: VoiceAnswer, format_end: Callable[[int], str]
) -> str | None:
    """Say how a mandate ended, or return None if it has not. The council that gave it knows before its parent does."""
    if (child := lines.get(voice.council)) is None:
        return "has ended" if voice.state in ("ended", "over") else None
    path = f"/v1/councils/{child.council}"
    is_member = any(one.person == voice.person for one in client.get(f"{path}/roll", list[MemberAnswer]))
    if not is_member and _find_end(client, lines, child, voice.person, voice.name, format_end):
        return f"has ended, as has the one in {child.name}"
    mandate = next((one for one in client.get(f"{path}/mandates", list[MandateAnswer]) if one.parent == parent), None)
    if mandate is None:
        return f"has ended: {child.name} does not belong there any more"
    if any(one.person == voice.person for one in mandate.delegates):
        return None if mandate.state == "running" else f"ended {format_end(mandate.until or voice.until)}"
    if voice.device not in mandate.spent:
        return None  # This copy of the child's log is older than the mandate.
    return f"has ended: {child.name} has recalled {voice.name} or chosen someone else" if is_member else "has ended"
