"""The controls of the form that changes one rule. The placeholder in the rule's sentence chooses them."""

import json
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any, Final, Literal, NamedTuple

from folkmoot.errors import Refused
from folkmoot.formats.documents.assembly_notice import add_clock_change, compute_notice_seconds
from folkmoot.formats.i18n.english import Language, gettext_noop
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.motions import charter_sentences as sentences
from folkmoot.views.messages.motions.charter_notes import count_needed, get_name
from folkmoot.web.components.motions.rule_edits import ANYONE, NEEDS_MAJORITY, get_preset, get_range, set_rule
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.charter import MAJORITY_MATTERS, Charter, Threshold, parse_charter
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_SECONDS

_UNITS: Final = {
    "time": {
        DAY_SECONDS: gettext_noop("days"),
        3600: gettext_noop("hours"),
        60: gettext_noop("minutes"),
        1: gettext_noop("seconds"),
    },
    "bytes": {1 << 30: gettext_noop("GB"), 1 << 20: gettext_noop("MB"), 1: gettext_noop("bytes")},
}
_MAJORITIES: Final = [["more_than", 1, 2], ["at_least", 2, 3], ["at_least", 3, 4]]
_SUGGESTED_SHARES: Final = {
    "ballots.quorum": [["at_least", 1, 5], ["at_least", 1, 3], ["at_least", 1, 2]],
    "mandates.petition": [["at_least", 1, 10], ["at_least", 1, 5], ["at_least", 1, 3]],
    "assembly.quorum": [ANYONE, ["at_least", 1, 4], ["at_least", 1, 2]],
    "assembly.second.quorum": [ANYONE, ["at_least", 1, 10], ["at_least", 1, 4]],
}
_MAJORITY_FIELDS: Final = {
    "endorsement.threshold",
    "assembly.majorities.*.threshold",
    *(f"thresholds.{matter}" for matter in MAJORITY_MATTERS),
}
_MAX_DENOMINATOR: Final = 1_000_000
_MAX_DIGITS: Final = 15
SECOND_VOTE: Final = ("assembly.second.after", "")
NO_SECOND_VOTE: Final = gettext_noop("If too few take part, there is no second vote.")


class Option(NamedTuple):
    """One answer of a control. is_wide: whether its label is a sentence, and needs a line of its own."""

    value: str
    label: str
    hint: str = ""
    is_wide: bool = False


class Control(NamedTuple):
    """A field of rule_form.html, with its present value as a browser sends it.

    place: `beside` the previous control, shown only for the answer `other`, in the `fold`, or on a line of its own.
    """

    kind: Literal["radios", "select", "number", "text", "lines", "check", "hidden"]
    name: str
    label: str
    value: str
    options: Sequence[Option] = ()
    place: Literal["", "beside", "other", "fold"] = ""


def read_number(text: str, language: Language) -> int:
    """Parse a whole number that a member typed. Raise `Refused` for anything else."""
    if not text.strip().isdecimal() or len(text) > _MAX_DIGITS:
        raise Refused("charter", language.gettext("Type a whole number."))
    return int(text)


class RuleForm:
    """The form for one rule of `charter`, filled in from `query`. `read` also collects its `controls`."""

    def __init__(self, visit: Visit, charter: Charter, rule: sentences.Rule, query: Mapping[str, str]) -> None:
        self.controls = [Control("hidden", "rule", "", rule[0]), Control("hidden", "name", "", rule[1])]
        self._visit = visit
        self._charter = charter
        self._rule = rule
        self._query = query
        self._field = rule[0]
        self._language = visit.names.language
        self._present = sentences.list_values(charter).get(rule)
        self._start = get_preset(rule[0]) if self._present is None else self._present

    def read(self) -> dict[str, Any]:
        """Return the charter that the form describes, as plain data. Raise `Refused` if a value is not possible."""
        match kind := sentences.get_value_kind(self._field):
            case "share":
                value = self._read_share()
            case "text":
                is_long = self._field in ("purpose", "size.reason")
                value = self._read_text("lines" if is_long else "text", "value", self._rule, self._present or "")
            case "choice" | "council":
                value = self._read_choice()
            case _:
                value = self._read_amount(kind)
        return set_rule(self._charter.data(), self._rule, value)

    def read_size(self) -> dict[str, Any]:
        """Read a form for the council's size, which also asks for a reason if the charter has none."""
        state = self._visit.council.coming()
        rule = ("size.reason", "")
        self._start = len(state.members) if state.forming else self._start
        if self._charter.size.reason:
            return self.read()
        usual = self._language.gettext("Fewer people joined than we expected") if state.forming else ""
        try:
            data = self.read()
        finally:  # A form with a wrong number still needs its second control.
            reason = self._read_text("text", "because", rule, usual)
        return set_rule(data, rule, reason)

    def _ask(self, control: Control) -> str:
        """Add a control, and return its answer. One that it does not offer leaves its value as it is."""
        answer = self._query.get(control.name, control.value)
        if control.options and answer not in (one.value for one in control.options):
            answer = control.value
        self.controls.append(control._replace(value=answer))
        return answer

    def _word(self, value: Any) -> str:
        if value is None and self._rule == SECOND_VOTE:
            return self._language.gettext(NO_SECOND_VOTE)
        if value == "decided":
            return self._language.gettext("Only yes and no count.")
        return sentences.word_rule(
            self._rule, value, self._language, partial(get_name, self._visit.names), charter=self._charter
        )

    def _offer(self, value: Any, label: str = "", hint: str = "") -> Option:
        hint = self._language.gettext("as it is now") if value == self._present else hint
        return Option(json.dumps(value), label or self._word(value), hint, not label)

    def _read_text(self, kind: Literal["text", "lines"], name: str, rule: sentences.Rule, start: str) -> str:
        text = self._ask(Control(kind, name, sentences.word_gap(rule, self._language), start))
        text = start if text == start else collapse_spaces(text)
        if (over := len(text) - get_range(rule[0])[1]) > 0:
            words = self._language.gettext("This is too long. Characters over the limit: {number}")
            raise Refused("charter", words.replace("{number}", str(over)))
        return text

    def _read_choice(self) -> Any:
        values = sentences.list_named_values(self._field)
        seats = self._visit.council.head.seats
        if self._field == "check.council":
            values += [format_operation_id(link.council) for link in seats.values()]
        elif self._field == "visibility" and not seats:
            values.remove("seats")
        elif self._field in sentences.TABLE["unsaid"]:
            values.append(sentences.TABLE["unsaid"][self._field])
        options = [self._offer(value) for value in dict.fromkeys([self._present, *values])]
        label = self._language.gettext("What should apply?")
        return json.loads(self._ask(Control("radios", "value", label, options[0].value, options)))

    def _read_share(self) -> Any:
        language = self._language
        shares = _SUGGESTED_SHARES.get(self._field, _MAJORITIES)
        options = [self._offer_share(one) for one in (shares if self._start in shares else [*shares, self._start])]
        options.append(Option("other", language.gettext("Other")))
        if None in sentences.list_named_values(self._field):
            options.append(self._offer(None))
        label = sentences.word_gap(self._rule, language)
        answer = self._ask(Control("radios", "value", label, json.dumps(self._present), options))
        sorts = [Option("at_least", language.gettext("at least")), Option("more_than", language.gettext("more than"))]
        sort, a, b = ("at_least", 1, 10) if self._start == ANYONE else self._start
        sort = self._ask(Control("select", "sort", language.gettext("It takes"), sort, sorts, "other"))
        a = self._ask(Control("number", "a", language.gettext("How many"), str(a), place="other"))
        b = self._ask(Control("number", "b", language.gettext("Out of"), str(b), place="other"))
        if answer != "other":
            return json.loads(answer)
        share = Threshold(
            "at_least" if sort == "at_least" else "more_than", read_number(a, language), read_number(b, language)
        )
        if not (share.a and share.possible and share.b <= _MAX_DENOMINATOR):
            raise Refused("charter", language.gettext("Choose a share that can be reached, such as 3 out of 5."))
        if self._field in _MAJORITY_FIELDS and not share.majority:
            raise Refused("charter", language.gettext(NEEDS_MAJORITY))
        return [share.sort, share.a, share.b]

    def _offer_share(self, share: list[Any]) -> Option:
        language = self._language
        if share == ANYONE:
            return self._offer(share, language.gettext("Just one"))
        try:
            charter = parse_charter(set_rule(self._charter.data(), self._rule, share))
        except Malformed:  # Choosing it shows the reason.
            needed = None
        else:
            needed = count_needed(self._visit.council, charter, self._field)
        hint = language.gettext("%(needed)s of %(of)s", needed=needed.number, of=needed.of) if needed else ""
        return self._offer(share, sentences.format_share(share, language), hint)

    def _read_amount(self, kind: str) -> int | None:
        language = self._language
        measure = "time" if kind == "notice" else kind
        start: int = add_clock_change(self._start, self._start) if kind == "notice" else self._start
        units = _UNITS.get(measure, {})
        unit = next((size for size in units if start % size == 0), 1)
        typed = self._ask(Control("number", "value", sentences.word_gap(self._rule, language), str(start // unit)))
        if units:
            options = [Option(str(size), language.gettext(name)) for size, name in units.items()]
            unit = int(self._ask(Control("select", "unit", language.gettext("Unit"), str(unit), options, "beside")))
        is_optional = self._rule == SECOND_VOTE or None in sentences.list_named_values(self._field)
        if is_optional and self._present is not None and self._ask(Control("check", "off", self._word(None), "")):
            return None
        amount = read_number(typed, language) * unit
        limits = get_range(self._field)
        if not limits[0] <= amount <= limits[1]:
            least, most = (sentences.format_amount(one, measure, language) if units else one for one in limits)
            raise Refused(
                "charter", language.gettext("The least is %(least)s, and the most is %(most)s.", least=least, most=most)
            )
        if amount == start:
            return int(self._start)
        return compute_notice_seconds(amount // DAY_SECONDS) if kind == "notice" and unit == DAY_SECONDS else amount
