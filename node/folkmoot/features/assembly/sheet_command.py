"""Print the minutes of a general assembly with `moot minutes`."""

from typing import Any, Final

from folkmoot.cli.actions import hooks
from folkmoot.cli.terminal.formatting import short_id
from folkmoot.client import Client
from folkmoot.features.assembly.schemas import AssemblyLine, AssemblyMinutesAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas import CouncilLine, Resolved

_MIN_ID_LENGTH: Final = 12
"""The shortest prefix that identifies an assembly. All ids begin with the same characters."""


@hooks.build_sheet.implement
def build_sheet(client: Client, line: CouncilLine, query: str) -> tuple[str, str, dict[str, Any]] | None:
    """Return an assembly's minutes as HTML, as text, and as the object that `moot minutes --json` prints.

    Return None if `query` names no assembly.
    """
    from folkmoot.formats.documents.meeting_sheet import (
        MeetingSheet,
        SheetEntry,
        SheetPart,
        format_sheet_html,
        format_sheet_text,
    )

    found = _find_assembly(client, line.council, query)
    if found is None:
        return None
    minutes = client.get(f"/v1/councils/{line.council}/assemblies/{found.assembly}/minutes", AssemblyMinutesAnswer)
    entries = tuple(SheetEntry(item.title or "(title missing)", (*item.words, *item.changes)) for item in minutes.items)
    sheet = MeetingSheet(
        council=collapse_spaces(line.name),
        purpose=collapse_spaces(line.purpose),
        title="Minutes of the general assembly",
        headline=minutes.headline,
        words=tuple(minutes.words),
        parts=(
            SheetPart("Agenda", entries, numbered=True),
            SheetPart("Seal, for checking our proofs", (SheetEntry("", tuple(minutes.seals)),)),
        ),
        signed=(
            *(f"I accept the election: {name}" for item in minutes.items for name in item.winners),
            "Chair",
            "Minutes taken by",
        ),
    )
    data = {"title": sheet.title, "outcome": minutes.headline, "assembly": minutes}
    return format_sheet_html(sheet), format_sheet_text(sheet), data


def _find_assembly(client: Client, council: str, query: str) -> AssemblyLine | None:
    """Return the latest assembly that `query` names, if possible one that had a vote.

    query: its day, its id, the word `assembly`, or the title that several of its votes share, such as an election's.
    """
    assemblies = client.get(f"/v1/councils/{council}/assemblies", list[AssemblyLine])
    matches = [
        one
        for one in assemblies
        if query.strip().casefold() in ("assembly", short_id(one.assembly), today(one.begins).isoformat())
        or (len(query) >= _MIN_ID_LENGTH and one.assembly.startswith(query))
    ]
    if assemblies and not matches:
        found = client.get("/v1/resolve", list[Resolved], what=query, council=council, kind="ballot")
        matches = [one for one in assemblies if len(found) > 1 and all(vote.id in one.votes for vote in found)]
    begun = [one for one in matches if one.stage in ("on", "held")]
    held = [one for one in begun if one.votes] or begun or matches
    return held[-1] if held else None
