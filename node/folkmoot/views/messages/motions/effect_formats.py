"""The formats of effect_sentences.json that need no log, and the safe quoting of names and members' words."""

import re
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from typing import Any, Final

from folkmoot.engine.serialization.effect_code import format_effect_code
from folkmoot.formats.i18n.english import Language
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot.views.messages.motions import charter_sentences
from folkmoot.views.messages.motions.charter_sentences import quote_words, word_changes, word_charter
from folkmoot.views.messages.motions.effect_sentences import TABLE, EffectWording, word_rows, word_sentence, word_title
from folkmoot.views.messages.phrases import TASKS, format_epoch_code
from folkmoot_protocol.council.charter import Charter, UnknownRules, parse_charter
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.time_units import DAY_MS

_ENDLESS: Final = 36_500 * DAY_MS
_DOUBLE_QUOTES: Final = re.compile('["“”„«»]')
_ISOLATES: Final = re.compile("[\u200e\u200f]?\u2068|\u2069")
"""The marks that `Language` puts around words in the other writing direction, and before a list of them."""
_ODD_NAME: Final = re.compile('[,،;:\x00-\x1f\x7f-\x9f"“”„«»⟨\u2028-\u202e\u2066\u2067]')
"""What lets a name pose as a list, a label or a quotation."""

Items = list[dict[str, Any]]
"""The further values for each repetition of a row."""


def read_charter(data: object) -> Charter | None:
    """Parse a charter that a member proposed. None if it is invalid, or needs a newer program."""
    try:
        return parse_charter(data)
    except (Malformed, UnknownRules):
        return None


class EffectFormats:
    """The values of one effect. The format `x` is the method `format_x`; without that, its values are unknown."""

    def __init__(self, effect: Mapping[str, Any], language: Language) -> None:
        self.effect = effect
        self.language = language
        self._plan = TABLE["unsaid"][effect["kind"]]
        self._values: dict[str, Any] = {}

    def word(self, elsewhere: str = "") -> EffectWording:
        """Return the whole wording. elsewhere: the name of the deciding council, for readers in another one."""
        kind = self.effect["kind"]
        rows = list(word_rows(kind, self._look_up, self.language))
        is_readable = kind != "charter" or self._new_charter is not None
        return EffectWording(self.word_title(elsewhere), rows, self.effect.get(self._plan.get("about")), is_readable)

    def word_title(self, elsewhere: str = "") -> str:
        """Return only the title, which takes fewer lookups."""
        return word_title(self.effect["kind"], self._look_up, self.language, self.guard(elsewhere))

    def _look_up(self, name: str) -> Any:
        if name not in self._values:
            format, *fields = (self._plan["values"] | self._plan.get("state", {})).get(name, "unknown").split()
            method = getattr(self, f"format_{format}", None)
            arguments = [self.effect.get(one) for one in fields]
            self._values[name] = None if method is None or None in arguments else method(*arguments)
        return self._values[name]

    def guard(self, name: str) -> str:
        """Return a name, in quotation marks if it could be read as more than a name."""
        is_odd = _ODD_NAME.search(name) or name.count("\u2068") != name.count("\u2069")
        return self.quote(name) if is_odd or name == self.join(()) else name

    def quote(self, text: str) -> str:
        """Quote a title or a reason on one line. Its own quotation marks become single ones."""
        return quote_words(_DOUBLE_QUOTES.sub("'", collapse_spaces(_ISOLATES.sub("", text))), self.language)

    def join(self, names: Iterable[str]) -> str:
        """Join guarded names with commas, or say `no one`."""
        return self.language.join_parts(names) or word_sentence("no one", self.language)

    def find_old_charter(self) -> Charter | None:
        """Return the charter that the effect replaces, if it is known."""
        return None

    def name_in_charter(self, id: str) -> str:
        """Return the name of a member or council that a charter names by its id."""
        return f"…{id[-8:]}"

    @cached_property
    def _new_charter(self) -> Charter | None:
        return read_charter(self.effect["charter"])

    def format_rules(self, _: object) -> Items:
        """List the changed rules, or all of them if the replaced charter is unknown."""
        old = self.find_old_charter()
        new = self._new_charter
        language = self.language
        if new is None:
            return [{"new": word_sentence("unreadable", language)}]
        if old is None:
            return [{"new": sentence} for sentence in word_charter(new, language, self.name_in_charter).values()]
        changes = word_changes(old, new, language, self.name_in_charter)
        items = [{"section": one.section, "old": one.before, "new": one.after} for one in changes]
        return items or [{"new": word_sentence("same rules", language)}]

    def format_flag(self, value: bool) -> bool:
        """Return a field by which the table chooses a text."""
        return value

    def format_exact(self, text: str) -> str:
        """Quote a name in which every character counts, such as a committee's."""
        return text and quote_words(text, self.language)

    def format_prose(self, text: str) -> str | None:
        """Quote a reason, a question or a remit."""
        return self.quote(text) if text else None

    def format_role(self, office: str) -> str:
        """Quote an office. Built-in ones are translated and not quoted, so that no other can pose as them."""
        return self.language.gettext(TASKS[office]) if office in TASKS else self.format_exact(office)

    def format_position(self, index: int) -> int:
        """Count from 1."""
        return index + 1

    def format_code(self) -> str:
        """Return the effect's check code."""
        return format_effect_code(self.effect)

    def format_epoch_code(self, epoch: bytes) -> str:
        """Return an epoch's check code."""
        return format_epoch_code(epoch)

    def format_time(self, at: int) -> str:
        """Write a time (ms) to the minute, with its year."""
        hour = self.language.hour(at)
        if hour == "midnight":
            hour = "00:00"  # In deadlines, "midnight" ends the named day. Here it would begin it.
        return word_sentence("moment", self.language, date=self.language.date(at, 0), hour=hour)

    def format_end(self, until: int) -> str:
        """Write the end of a term. Empty if that lasts a hundred years or more."""
        return "" if until - self.effect["since"] >= _ENDLESS else self.format_time(until)

    def format_profile(self, profile: str) -> str:
        """Say how many tellers may fail, with the charter's sentence."""
        rules = next(rows["tellers"] for rows in charter_sentences.TABLE["sections"].values() if "tellers" in rows)
        text = rules.get(f'"{profile}"')
        return word_sentence("unreadable", self.language) if text is None else self.language.gettext(text)

    def label_choice(self, choice: Any) -> str:
        """Name a choice in the parent's ballot. Without that ballot, a code tells choices apart."""
        if isinstance(choice, str) and choice in ANSWER_LABELS:
            return self.quote(self.language.gettext(ANSWER_LABELS[choice]))
        code = format_effect_code({"kind": "choice", "choice": choice})
        return word_sentence("unknown answer", self.language, code=code)

    def format_whole_answer(self, split: Sequence[Sequence[Any]]) -> str | None:
        """Name the choice that gets the council's whole vote, if one does."""
        return self.label_choice(split[0][2]) if len(split) == 1 and split[0][0] == split[0][1] else None

    def format_parts(self, split: Sequence[Sequence[Any]]) -> Items:
        """List the parts of a split vote."""
        parts = () if self.format_whole_answer(split) else split
        return [{"a": a, "b": b, "new": self.label_choice(choice)} for a, b, choice in parts]

    def format_answers(self, allowed: Sequence[Any]) -> str | None:
        """Name the choices that are left to the delegate."""
        return self.language.join_parts(map(self.label_choice, allowed)) or None
