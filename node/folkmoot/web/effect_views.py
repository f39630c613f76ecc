"""Lay out the title and rows of an effect for `effect.html`."""

from collections.abc import Mapping, Sequence
from itertools import groupby
from typing import Any, Final, Literal, NamedTuple

from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.texts.text_diff import DiffPart, align_items, diff_texts
from folkmoot.views.messages.motions.charter_notes import describe_changes
from folkmoot.views.messages.motions.earlier_state import find_signed_effect
from folkmoot.views.messages.motions.effect_formats import read_charter
from folkmoot.views.messages.motions.effect_sentences import EffectWording, format_question
from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas.effects import EffectRow
from folkmoot.web.visits import Visit
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_BRIEF_ROWS: Final = 3


class EffectLine(NamedTuple):
    """A row, as the words that stay, go and come. note: what it means for this council today."""

    parts: Sequence[DiffPart]
    sort: Literal["plain", "added", "code"] = "plain"
    note: str = ""


class EffectView(NamedTuple):
    """An effect as pages show it.

    groups: the lines under each label, which may be empty.
    address: the page of the text, comment or vote that it concerns, if any.
    more: how many rows are left out. Never put a button that signs below such a view.
    summary: the line for a closed card, if the title does not say what changes.
    notes: what a federation's effect means for its communes.
    """

    title: str
    question: str
    groups: list[tuple[str, list[EffectLine]]]
    is_readable: bool = True
    address: str = ""
    more: int = 0
    summary: str = ""
    notes: Sequence[str] = ()


def lay_out(wording: EffectWording, language: Language, notes: Mapping[str, str] | None = None) -> EffectView:
    """Return the view of a wording. notes: those for the rows, by their new words."""
    groups = [
        (label, [_compare(row, language)._replace(note=(notes or {}).get(row.after, "")) for row in rows])
        for label, rows in groupby(wording.rows, key=lambda row: row.label)
    ]
    return EffectView(wording.title, format_question(wording.title, language), groups, wording.is_readable)


def _compare(row: EffectRow, language: Language) -> EffectLine:
    if row.sort == "code":
        return EffectLine([("same", row.after)], "code")
    if not row.before:
        return EffectLine([("new", row.after)], "added") if row.sort == "rule" else EffectLine([("same", row.after)])
    comma = language.join_parts(["", ""])
    old = row.before.split(comma)
    new = row.after.split(comma)
    if row.sort == "rule" or set(old).isdisjoint(new):
        return EffectLine(diff_texts(row.before, row.after))
    # In a list of names, a comparison of words would also mark those who stay between two changes.
    parts = list[DiffPart]()
    for left, right in align_items(old, new):
        parts.append(("same", comma))
        if right is None:
            parts.append(("gone", old[left or 0]))
        elif left is None:
            parts.append(("new", new[right]))
        else:
            parts.append(("same", new[right]))
    return EffectLine(parts[1:])


def view_effect(visit: Visit, effect: Mapping[str, Any] | str, id: bytes | None = None) -> EffectView:
    """Return the view of an effect in the visited council.

    effect: plain data, or its CBOR encoding in hex.
    id: its motion or ballot, if it has one.
    """
    data = decode(bytes.fromhex(effect), len(effect)) if isinstance(effect, str) else effect
    wording = word_effect(visit.service, visit.council, visit.names, data, id)
    view = lay_out(wording, visit.names.language, _map_notes(visit, data))
    return view._replace(address=_find_address(visit, wording.about))


def _map_notes(visit: Visit, effect: Mapping[str, Any]) -> dict[str, str]:
    """Map the new sentences of a change to the present charter to what they mean with today's members."""
    if effect["kind"] != "charter" or effect["replaces"] != (old := visit.council.coming().charter).digest():
        return {}
    new = read_charter(effect["charter"])
    changes = [] if new is None else describe_changes(visit.council, visit.names, old, new, visit.names.language)
    return {one.after: one.note for one in changes}


def _find_address(visit: Visit, id: bytes | None) -> str:
    if id is None or id not in visit.council.dag.rows:
        return ""
    if id in visit.council.discussion.remarks:
        return f"{visit.path}/w/{format_operation_id(id)}"
    path = visit.get_version_path(id) if id in visit.council.discussion.proposal_of else visit.get_page_path(id)
    # Operations without a page get the address of a motion.
    return path if id in visit.council.motions or not path.startswith(f"{visit.path}/m/") else ""


def view_decision(visit: Visit, id: str, council: str = "", *, is_brief: bool = False) -> EffectView | None:
    """Return the view of a motion's or ballot's effect. None for other ids, and for texts, which pages show in full.

    council: the id of the council that decides, if that may be one above.
    is_brief: as in `view_briefly`.
    """
    signed = parse_operation_id(id)
    there = visit.service.councils[parse_operation_id(council)] if council else visit.council
    data = find_signed_effect(there, signed)
    if data is None or (signed in there.ballot_box.ballots and read_effect(data) is None) or data["kind"] == "adopt":
        return None
    if there is not visit.council:
        return view_elsewhere(visit, there, data, signed)
    return view_briefly(visit, data, signed) if is_brief else view_effect(visit, data, signed)


def view_elsewhere(visit: Visit, council: Council, effect: Mapping[str, Any], id: bytes | None = None) -> EffectView:
    """Return the view of another council's effect. Its title names that council, and it links to nothing there."""
    names = PeopleNames(visit.service, council)
    return lay_out(word_effect(visit.service, council, names, effect, id, elsewhere=True), names.language)


def view_briefly(visit: Visit, effect: Mapping[str, Any], id: bytes | None = None) -> EffectView:
    """Return the first rows of an effect, for a card that leads to its page."""
    wording = word_effect(visit.service, visit.council, visit.names, effect, id)
    rows = [row for row in wording.rows if row.sort != "code"]
    view = lay_out(wording._replace(rows=rows[:_MAX_BRIEF_ROWS]), visit.names.language)
    line = wording.summarize(visit.names.language)
    return view._replace(more=len(rows[_MAX_BRIEF_ROWS:]), summary="" if line == wording.title else line)
