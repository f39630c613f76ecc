"""The rows of *How we decide*: a sentence for each rule, today's figure, and the page that changes it."""

import re
from collections.abc import Sequence
from functools import partial
from typing import Any, Final, NamedTuple
from urllib.parse import urlencode

from markupsafe import Markup, escape

from folkmoot.formats.i18n.english import Language
from folkmoot.formats.texts.text_diff import diff_texts
from folkmoot.views.messages.motions import charter_sentences as sentences
from folkmoot.views.messages.motions.charter_notes import Needed, count_needed, explain_extensions, get_name
from folkmoot.views.messages.motions.effect_sentences import EffectWording
from folkmoot.views.messages.motions.rule_upgrade import describe_upgrade
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas.effects import EffectRow
from folkmoot.web import hooks
from folkmoot.web.components.motions.rule_controls import NO_SECOND_VOTE, SECOND_VOTE
from folkmoot.web.effect_views import EffectView, lay_out
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, GROUP_RULES, SHARES_RULES, Charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.rules import NEWEST_RULES

_MARKED: Final = re.compile("\x02([^\x03]*)\x03")
"""A value between two control characters, which quoted words cannot contain."""
_MARKED_COUNT: Final = re.compile(r"\x03(\s\w+)")
_WITHOUT_FORM: Final = ("ballots.classes", "template", f"rules.{GROUP_RULES}")


class RuleRow(NamedTuple):
    """A rule on a page. page: where the reader changes it, or empty."""

    field: str
    sentence: Markup
    needed: Needed | None
    page: str


def list_rules(council: Council, charter: Charter) -> dict[sentences.Rule, Any]:
    """Return the rules that pages show, with their values, in reading order."""
    values = sentences.list_values(charter)
    if charter.assembly is not None:
        values.setdefault(SECOND_VOTE, None)
    elif council.head.seats:
        del values[f"rules.{ASSEMBLY_RULES}", ""]
    if council.head.seats and not (council.head.parents or charter.mandates):
        del values["mandates.term", ""]  # It would seem to be about the delegates of its communes.
    if charter.endorsement is None:
        del values["check.council", ""]
        if not council.head.seats and charter.template != "federation":
            del values["endorsement.threshold", ""]
    return {rule: values[rule] for rule in sorted(values, key=sentences.get_position)}


def find_change_page(visit: Visit, rule: sentences.Rule) -> str:
    """Return the page on which a member changes a rule of her council, or an empty text if there is none."""
    state = visit.council.coming()
    (field, name) = rule
    if field == "tellers":
        return "computers"
    if state.forming and not (field == "size.min" and state.charter.behaviour.one_door):
        return ""
    if field.startswith(_WITHOUT_FORM):
        return ""
    if field == "rules" and NEWEST_RULES in state.charter.rules:
        return ""
    if field == f"rules.{SHARES_RULES}" or (field == f"rules.{ASSEMBLY_RULES}" and state.charter.assembly is None):
        links = hooks.list_links.collect(visit.service.faults, visit, "rules")
        return next((link.page for link in links if link.page == "assembly/rules"), "")
    return f"rules/change?{urlencode({'rule': field} | ({'name': name} if name else {}))}"


def describe_own_upgrade(visit: Visit) -> str:
    """Say what the newest rules would give and cost the reader's council. Empty if it cannot move to them."""
    if not find_change_page(visit, ("rules", "")):
        return ""
    state = visit.council.coming()
    language = visit.names.language
    return describe_upgrade(
        state.charter.behaviour, language, has_seats=bool(state.seats), has_parents=bool(state.parents)
    )


def build_sections(visit: Visit, council: Council, *, is_first: bool = False) -> dict[str, list[RuleRow]]:
    """Return the rows of each section that has any, by its key in `SECTIONS`. is_first: show the founding charter."""
    charter = council.charters[0] if is_first else council.charter
    names = PeopleNames(visit.service, council)
    can_change = council is visit.council and not (is_first or visit.is_for_download)
    sections: dict[str, list[RuleRow]] = {}
    for rule, value in list_rules(council, charter).items():
        needed = None if is_first else count_needed(council, charter, rule[0])
        row = RuleRow(
            rule[0],
            _emphasize(names, charter, rule, value),
            needed,
            find_change_page(visit, rule) if can_change else "",
        )
        sections.setdefault(sentences.get_section(rule[0]), []).append(row)
    return sections


def view_changes(changes: Sequence[sentences.RuleChange], language: Language) -> EffectView:
    """Lay out changed rules, with their notes, as the page of their proposal does."""
    rows = [EffectRow(sort="rule", label=one.section, before=one.before, after=one.after) for one in changes]
    return lay_out(EffectWording("", rows), language, {one.after: one.note for one in changes if one.after})


def _emphasize(names: PeopleNames, charter: Charter, rule: sentences.Rule, value: Any) -> Markup:
    """Return a rule's sentence with its value in bold. For a rule that is on or off, those are the words
    that differ.
    """
    language = names.language
    mark = "\x02{}\x03".format
    if rule == SECOND_VOTE and value is None:
        return escape(language.gettext(NO_SECOND_VOTE))
    text = sentences.word_rule(rule, value, language, partial(get_name, names), mark, charter=charter)
    if sentences.list_named_values(rule[0]) == [True, None] and text == sentences.word_rule(rule, value, language):
        parts = diff_texts(sentences.word_rule(rule, None if value else True, language), text)
        text = "".join(mark(words) if kind == "new" else words for kind, words in parts if kind != "gone")
    elif sentences.get_value_kind(rule[0]) == "count":
        text = _MARKED_COUNT.sub("\\1\x03", text)
    sentence = Markup(_MARKED.sub(r"<b>\1</b>", str(escape(text))))
    if rule[0] == "durations.extensions" and (note := explain_extensions(charter, language)):
        return sentence + Markup(" <small>{}</small>").format(note)
    return sentence
