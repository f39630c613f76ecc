"""The formats of effect_sentences.json for a waiting effect, whose names come from its sheet instead of a log."""

from collections.abc import Sequence
from typing import Any

from folkmoot.formats.i18n.english import Language
from folkmoot.formats.parsing.effect_sheet import EffectSheet
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot.views.messages.motions.effect_formats import EffectFormats, Items, read_charter
from folkmoot_protocol.council.charter import Charter


class SheetFormats(EffectFormats):
    """The values of a sheet's effect. Only the effect is verified, so a sheet may have too few names or too many."""

    def __init__(self, sheet: EffectSheet, language: Language) -> None:
        super().__init__(sheet.effect.data(), language)
        self._sheet = sheet

    def _list_names(self, count: int) -> list[str]:
        return [*map(self.guard, self._sheet.names), *[self.format_author(b"")] * count][:count]

    def find_old_charter(self) -> Charter | None:
        return read_charter(self._sheet.before)

    def name_in_charter(self, id: str) -> str:
        is_reviewer = (self.effect["charter"].get("check") or {}).get("council") == id
        return self._sheet.names[0] if is_reviewer and self._sheet.names else super().name_in_charter(id)

    def format_member(self, _: object) -> str:
        """Name the person or council that the effect is about."""
        return self._list_names(1)[0]

    format_applicant = format_commune = format_delegate = format_person = format_member

    def format_author(self, _: bytes) -> str:
        """Say `someone`, since a sheet does not name authors."""
        return self.language.gettext("someone")

    def format_topic(self, _: bytes) -> str:
        """Quote the title of the text or ballot that the effect is about."""
        return self.quote(next(iter(self._sheet.names), "…"))

    format_parent_title = format_title = format_topic

    def format_own_council(self) -> str:
        """Name the deciding council."""
        return self.guard(self._sheet.council)

    def format_council(self, _: bytes) -> str:
        """Name its parent."""
        return self.guard(self._sheet.parent)

    def format_substitutes(self, delegates: Sequence[object]) -> str:
        """Name all of a mandate's people but the first."""
        return self.join(self._list_names(len(delegates))[1:])

    def format_computers(self, tellers: Sequence[object]) -> str:
        """Name the new tellers."""
        return self.join(self._list_names(len(tellers)))

    def format_old_profile(self) -> str | None:
        """Say how many of the earlier tellers could fail."""
        return self.format_profile(str(self._sheet.before.get("tellers"))) if self._sheet.before else None

    def format_shares(self, shares: Sequence[tuple[bytes, int]]) -> Items:
        """List each member's new shares."""
        named = zip(self._list_names(len(shares)), shares, strict=True)
        return [{"name": name, "new": self.language.number(new), "loses": new == 0} for name, (_, new) in named]

    def format_whole_answer(self, split: Sequence[Sequence[Any]]) -> str | None:
        return super().format_whole_answer(split) and self.format_answers([split[0][2]])

    def format_answers(self, allowed: Sequence[Any]) -> str | None:
        # Yes and no are read from the effect itself. Only the sheet has the labels of options.
        is_signed = all(isinstance(choice, str) and choice in ANSWER_LABELS for choice in allowed)
        return super().format_answers(allowed) if is_signed else self.quote(self._sheet.answer)
