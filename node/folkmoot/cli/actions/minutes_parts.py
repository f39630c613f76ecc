"""The parts that the minutes of ballots and of motions share: texts that fit on one sheet, and endorsements."""

from folkmoot.cli.actions.federation.endorsement_output import describe_endorser
from folkmoot.cli.terminal.formatting import now_ms
from folkmoot.client import Client
from folkmoot.views.messages.motions.assignments import describe_assignment
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas import EffectAnswer
from folkmoot.views.schemas.annotations import UndertakingAnswer
from folkmoot.views.schemas.ballots import PinnedText
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot.views.schemas.proposals import VersionAnswer
from folkmoot_protocol.ids import format_operation_id

_MAX_TEXT_LENGTH = 1_200
"""The largest number of characters of a text that fits on one sheet."""
MAX_TITLE_LENGTH = 200
_MAX_TEXT_LINES = 25
"""The largest number of lines of a text that fits on one sheet."""


def get_endorsement(client: Client, path: str, entry: EffectAnswer) -> EndorsementAnswer | None:
    """Fetch the member councils' answers to a decision. None if it needs none, or a newer version has replaced it.

    path: the council's path in the API.
    entry: the decision, as its epoch records it.
    """
    if entry.kind != "referred" and "referred" not in entry.details:
        return None
    if entry.kind != "adopt":
        return client.get(f"{path}/endorsements/{entry.reason}", EndorsementAnswer)
    subject = format_operation_id(bytes.fromhex(entry.details["version"]))
    endorsement = client.get(f"{path}/endorsements/{subject}", EndorsementAnswer)
    return endorsement if endorsement.subject == subject else None


def describe_endorsers(endorsement: EndorsementAnswer | None) -> tuple[str, ...]:

    return () if endorsement is None else tuple(describe_endorser(council) for council in endorsement.councils)


def format_assignment(answer: UndertakingAnswer | None) -> str:
    return "" if answer is None else describe_assignment(answer, Reader(now_ms()))


def format_version_text(version: PinnedText | VersionAnswer) -> str | None:
    """Return the text of a version, its beginning if it is long, or the reason why it is missing."""
    if version.text is None:
        return "(This text was erased.)" if version.erased else "(This text has not arrived on this computer yet.)"
    return shorten_text(version.text, "moot show")


def shorten_text(text: str | None, full_command: str) -> str | None:
    """Return a text, or its beginning with a note about where the rest is if it is long.

    full_command: the command that shows all of it.
    """
    if text is None or (len(text) <= _MAX_TEXT_LENGTH and len(text.splitlines()) <= _MAX_TEXT_LINES):
        return text
    excerpt = "\n".join(text[:_MAX_TEXT_LENGTH].splitlines()[:_MAX_TEXT_LINES])
    return f"{excerpt}...\n(Shortened: '{full_command}' has all {len(text)} characters.)"
