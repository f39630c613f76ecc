"""Describe how a proposed charter differs from the present one, rule by rule."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, Final

from node.api.messages.ballots.assembly_rules import describe_assembly_change
from node.api.messages.ballots.secret_ballots import format_secrecy_option, list_teller_administrators
from node.api.messages.people import PeopleNames
from node.i18n.languages import Language, gettext_noop
from protocol.council.charter import ASSEMBLY_RULES, SECRET_RULES, SHARES_RULES, Threshold
from protocol.council.council import Council
from protocol.council.rules import Rules, get_rules

SHARES: Final = {
    ("at_least", 1, 4): gettext_noop("a quarter of us"),
    ("at_least", 1, 3): gettext_noop("a third of us"),
    ("at_least", 1, 2): gettext_noop("half of us"),
    ("more_than", 1, 2): gettext_noop("more than half of us"),
    ("at_least", 2, 3): gettext_noop("two thirds of us"),
    ("at_least", 3, 4): gettext_noop("three quarters of us"),
    ("at_least", 1, 1): gettext_noop("all of us"),
}
"""Share of the members who have to agree -> the phrase for it, the smallest first.

The share has three parts, such as `('at_least', 1, 3)` for at least a third.
"""


def format_share(value: Any, members: int, language: Language) -> str:
    """Format a share of the members that a charter requires, as in `more than half of us (currently 13)`.

    value: the fields of a `Threshold`, such as `("at_least", 2, 3)` for two thirds.
    members: the number of members.
    """
    kind, a, b = value
    needed = Threshold(kind, a, b).needed(members)
    if (kind, a, b) in SHARES:
        return language.gettext(
            "%(share)s (currently %(number)s)", share=language.gettext(SHARES[kind, a, b]), number=needed
        )
    if kind == "at_least" and needed == 1 and a > 0:
        return language.gettext("any one of us (with up to %(number)s members)", number=b // a)
    if kind == "at_least":
        return language.gettext("%(a)s in %(b)s of us (currently %(number)s)", a=a, b=b, number=needed)
    return language.gettext("more than %(a)s in %(b)s of us (currently %(number)s)", a=a, b=b, number=needed)


def _format_days(value: Any, _: int, language: Language) -> str:
    days = round(value / 86_400, 1)
    is_whole = days == int(days)
    # Plural forms differ between languages. A fraction of a day uses the form for a hundred.
    return language.ngettext(
        "%(days)s day", "%(days)s days", int(days) if is_whole else 100, days=int(days) if is_whole else days
    )


def _format_plain(value: Any, _: int, language: Language) -> str:
    return str(value) or language.gettext("everyone")


def _format_megabytes(value: Any, _: int, language: Language) -> str:
    return language.number(value >> 20)


def _format_reason(value: Any, _: int, __: Language) -> str:
    return str(value or "–")


def _format_data(value: Any) -> str:
    if isinstance(value, Mapping):
        return "; ".join(f"{key}: {_format_data(part)}" for key, part in value.items())
    return ", ".join(map(_format_data, value)) if isinstance(value, list) else "–" if value is None else str(value)


def _format_fraction(value: Any, _: int, language: Language) -> str:
    kind, a, b = value
    if kind == "at_least":
        return language.gettext("at least %(a)s in %(b)s", a=a, b=b)
    return language.gettext("more than %(a)s in %(b)s", a=a, b=b)


READERS: Final = {
    "members": gettext_noop("only our members"),
    "seats": gettext_noop("our members, and those of our member councils"),
    "public": gettext_noop("everyone, including what we wrote until now"),
}
"""Each `visibility` that a charter can have -> who can then read what the council writes and decides."""


def _format_readers(value: Any, _: int, language: Language) -> str:
    return language.gettext(READERS[value]) if value in READERS else str(value)


FieldFormatter = Callable[[Any, int, Language], str]
FIELD_TEXTS: Final[dict[tuple[str, ...], tuple[str, FieldFormatter]]] = {
    ("thresholds", "adoption"): (gettext_noop("Needed to approve a proposal: %(after)s. Before: %(before)s."), format_share),
    ("thresholds", "admission"): (gettext_noop("Needed to let someone in: %(after)s. Before: %(before)s."), format_share),
    ("thresholds", "removal"): (gettext_noop("Needed to ask someone to leave: %(after)s. Before: %(before)s."), format_share),
    ("thresholds", "charter"): (gettext_noop("Needed to change these rules: %(after)s. Before: %(before)s."), format_share),
    ("thresholds", "rekey"): (gettext_noop("Needed to give someone new keys: %(after)s. Before: %(before)s."), format_share),
    ("thresholds", "tellers"): (gettext_noop("Needed to choose the counting computers: %(after)s. Before: %(before)s."), format_share),
    ("thresholds", "erasure"): (gettext_noop("Needed to delete something a member wrote: %(after)s. Before: %(before)s."), format_share),
    ("ballots", "quorum"): (gettext_noop("Turnout needed for a vote to count: %(after)s. Before: %(before)s."), format_share),
    ("ballots", "supporters"): (gettext_noop("People needed to ask for a vote: %(after)s. Before: %(before)s."), _format_plain),
    ("ballots", "openers"): (gettext_noop("Who can open votes: %(after)s. Before: %(before)s."), _format_plain),
    ("durations", "discussion"): (gettext_noop("Discussion time before a vote on a proposal: %(after)s. Before: %(before)s."), _format_days),
    ("durations", "notice"): (gettext_noop("Votes stay open for at least %(after)s. Before: %(before)s."), _format_days),
    ("endorsement", "threshold"): (gettext_noop("Communes that have to agree to a decision, with the same share of the people: %(after)s. Before: %(before)s."), _format_fraction),
    ("endorsement", "notice"): (gettext_noop("Time for the communes to answer: %(after)s. Before: %(before)s."), _format_days),
    ("size", "min"): (gettext_noop("Members needed to decide anything: %(after)s. Before: %(before)s."), _format_plain),
    ("size", "max"): (gettext_noop("Maximum number of members: %(after)s. Before: %(before)s."), _format_plain),
    ("size", "reason"): (gettext_noop("Why this many members: “%(after)s”. Before: “%(before)s”."), _format_reason),
    ("limits", "storage"): (gettext_noop("Space for each member’s files, in MB: %(after)s. Before: %(before)s."), _format_megabytes),
    ("visibility",): (gettext_noop("Who can read what we write and decide: %(after)s. Before: %(before)s."), _format_readers),
    ("name",): (gettext_noop("Our name: “%(after)s”. Before: “%(before)s”."), _format_plain),
    ("purpose",): (gettext_noop("Our purpose: %(after)s Before: %(before)s"), _format_plain),
}  # fmt: skip


_BEHAVIOUR_TEXTS: Final[tuple[tuple[Callable[[Rules], bool], str], ...]] = (
    (
        lambda rules: rules.rights_change_at_decision,
        gettext_noop("Decisions take effect when we make them, not when a computer receives them."),
    ),
    (
        lambda rules: rules.ballots_follow_roll,
        gettext_noop("People who have left are no longer counted, either for or against."),
    ),
    (
        lambda rules: rules.removals_count_the_member,
        gettext_noop(
            "Anyone we ask to leave is counted too, as not agreeing. All the others together are always enough."
        ),
    ),
    (
        lambda rules: rules.timely_votes_always_count,
        gettext_noop(
            "If the counting computer is off when voting ends, voting is extended once, and then the votes are counted."
        ),
    ),
    (
        lambda rules: rules.erased_texts_never_adopted,
        gettext_noop("A text that its author has deleted can no longer be approved."),
    ),
    (
        lambda rules: rules.silence_confirms_entries,
        gettext_noop(
            "If someone records that you received help or money, it counts after three days unless someone objects. Earlier entries do not change."
        ),
    ),
    (
        lambda rules: rules.twins_count_together,
        gettext_noop("People who ask for the same thing separately are counted together."),
    ),
    (
        lambda rules: rules.one_door,
        gettext_noop(
            "Changing our members, their keys, our rules or the counting computers needs more than half of today’s members, even if a counting computer lies. If our rules need fewer to let someone join, that stays."
        ),
    ),
    (
        lambda rules: rules.one_door,
        gettext_noop(
            "A vote only counts if it asked more than half of today’s members. A winner with too few votes does not get the role, and we have to confirm a lot among a few."
        ),
    ),
    (
        lambda rules: rules.delegates_only_propose,
        gettext_noop(
            "Where member councils have the last word on texts, they also have it on members, rules and counting computers. Their delegates only propose."
        ),
    ),
)
"""The behaviours that members are told about when a newer version of the rules brings them, with their sentences."""
_BEHAVIOUR_TEXTS_BY_RULE: Final[dict[str, tuple[Callable[[Rules], bool], str]]] = {
    ASSEMBLY_RULES: (
        lambda rules: rules.assemblies_convened,
        gettext_noop(
            "In assemblies that are called from now on, a candidate needs more yes than no, and an election only replaces the people whom the invitation names. Only the assembly can decide on a text that is on its agenda."
        ),
    ),
    SHARES_RULES: (
        lambda rules: rules.shares_need_majority,
        gettext_noop(
            "Changing our rules or shares, removing someone and giving someone new keys also need more than half of the shares. So does letting in someone who gets a share."
        ),
    ),
}
"""The same for behaviours that only matter to a council whose charter lists a certain rule."""


_VALUE_MARK: Final = "\0"
_AFTER_VALUE: Final = re.compile(_VALUE_MARK + r"([^\w \n]*).*", re.DOTALL)
"""Matches the previous value of a changed rule, which is at the end of the sentence in every language."""


def describe_rule_changes(
    old: Mapping[str, Any],
    new: Mapping[str, Any],
    members: int,
    language: Language,
    *,
    done: bool = False,
    with_values: bool = False,
) -> list[str]:
    """Describe the differences between an old and a new charter, one sentence for each changed rule.

    members: the number of the council's members.
    done: True to leave out the old values, as for a change that is already decided.
    with_values: True to give the versions of the protocol's rules, besides what they change.
    """
    sentences = describe_assembly_change(old.get("assembly"), new.get("assembly"), members, language)
    newer = list_new_behaviours(old.get("rules"), new.get("rules"))
    old, new = _without_assemblies(old), _without_assemblies(new)
    for path in list_changed_paths(old, new):
        old_value, new_value = get_value(old, path), get_value(new, path)
        field_text = FIELD_TEXTS.get(path)
        if path == ("rules",) and (text := _describe_secrecy_change(old_value, new_value, language)):
            sentences.append(text)
            continue
        if path == ("rules",) and newer:
            sentences += [language.gettext(sentence) for sentence in newer]
            if not with_values:
                continue
        try:
            if field_text is None:
                raise ValueError
            before, after = (
                field_text[1](old_value, members, language),
                field_text[1](new_value, members, language) + (_VALUE_MARK if done else ""),
            )
            text = language.gettext(field_text[0], before=before, after=after)
            sentences.append(_AFTER_VALUE.sub(r"\1", text))
        except (TypeError, ValueError, ZeroDivisionError):  # Members can propose invalid values.
            sentences.append(language.gettext("Another rule changes too: %(rule)s.", rule=".".join(path)))
            if not done:
                before, after = _format_data(old_value), _format_data(new_value)
                sentences[-1] += " " + language.gettext(
                    "New: %(after)s. Before: %(before)s.", before=before, after=after
                )
    return sentences


def list_new_behaviours(old_rules: Any, new_rules: Any) -> list[str]:
    """List what changes for a council that adopts newer versions of the protocol's rules, in sentences.

    old_rules, new_rules: the old and the new value of the charter's field `rules`.
    """
    if not (isinstance(old_rules, list) and isinstance(new_rules, list)):
        return []
    old, new = get_rules(old_rules), get_rules(new_rules)
    texts = [
        *_BEHAVIOUR_TEXTS,
        *(_BEHAVIOUR_TEXTS_BY_RULE[rule] for rule in _BEHAVIOUR_TEXTS_BY_RULE if rule in new_rules),
    ]
    return [text for applies, text in texts if applies(new) and not applies(old)]


def _describe_secrecy_change(old_rules: Any, new_rules: Any, language: Language) -> str | None:
    """Say that votes can be secret from now on, or no longer, if a charter's `rules` change in nothing else.

    None if other rules change too.
    """
    if not (isinstance(old_rules, list) and isinstance(new_rules, list)):
        return None
    if [rule for rule in old_rules if rule != SECRET_RULES] != [rule for rule in new_rules if rule != SECRET_RULES]:
        return None
    if SECRET_RULES in new_rules:
        return language.gettext(
            "Whoever asks for a vote can make it secret, so that the others do not see how each of us voted."
        )
    return language.gettext("Votes can no longer be secret.")


def only_enables_secret_votes(old: Mapping[str, Any], new: Mapping[str, Any]) -> bool:
    """Return whether the only difference between two charters is that the new one allows secret votes."""
    old_rules, new_rules = old.get("rules"), new.get("rules")
    return (
        list(list_changed_paths(old, new)) == [("rules",)]
        and isinstance(old_rules, list)
        and isinstance(new_rules, list)
        and SECRET_RULES not in old_rules
        and [rule for rule in new_rules if rule != SECRET_RULES] == old_rules
    )


def _without_assemblies(charter: Mapping[str, Any]) -> dict[str, Any]:
    """Return a copy of a charter without its `assembly` section and without the entry in `rules` that enables it."""
    rest, rules = {name: part for name, part in charter.items() if name != "assembly"}, charter.get("rules")
    return {**rest, "rules": [rule for rule in rules if rule != ASSEMBLY_RULES]} if isinstance(rules, list) else rest


def only_enables_assemblies(old: Mapping[str, Any], new: Mapping[str, Any]) -> bool:
    """Return whether two charters differ only in that the new one lets general assemblies make decisions."""
    is_new = old.get("assembly") is None and new.get("assembly") is not None
    return is_new and _without_assemblies(old) == _without_assemblies(new)


def describe_vote_observers(council: Council, names: PeopleNames, language: Language) -> str:
    """Say who could see how each member votes in secret ballots, with the present tellers."""
    link = council.branch.links[-1]
    openers = list_teller_administrators(names, link, [teller.key for teller in link.tellers])
    observers = format_secrecy_option(openers, council.charter.profile().q, language)
    return language.gettext("Who can see how we voted? %(who)s.", who=observers)


def list_changed_paths(old: Any, new: Any, path: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
    """Yield the path of each field in which two charters differ."""
    if isinstance(old, Mapping) and isinstance(new, Mapping):
        for key in sorted({*old, *new}):
            yield from list_changed_paths(old.get(key), new.get(key), (*path, key))
    elif old != new:
        yield path


def get_value(charter: Any, path: Sequence[str]) -> Any:
    """Return the value of a charter's field, or None if it has none."""
    for key in path:
        charter = charter.get(key) if isinstance(charter, Mapping) else None
    return charter
