"""Sentences that describe proposed and decided changes to a committee, such as forming or dissolving it."""

from collections.abc import Mapping
from typing import Any, Final

from node.api.messages.ballots.ballot_events import describe_ballot
from node.api.messages.people import PeopleNames
from node.api.messages.phrases import format_member_names, format_one_line
from node.councils.visitor_view import CouncilSource
from node.i18n.languages import Language
from protocol.council.council import Council
from protocol.council.operations.committees import Dissolve, Form, Overrule, Reform

CommitteeEffect = Form | Reform | Dissolve | Overrule
COMMITTEE_EFFECTS: Final = frozenset({"form", "reform", "dissolve", "overrule"})
"""The kinds of changes by decisions (effects) that concern committees."""


def format_committee_name(name: str, language: Language) -> str:
    """Return a committee's name for use within a sentence: `the committee “Kitchen”`."""
    return language.gettext("the committee “%(committee)s”", committee=" ".join(name.split()))


def describe_committee_motion(
    service: CouncilSource, council: Council, names: PeopleNames, effect: CommitteeEffect
) -> str:
    """Describe what a motion about a committee would do, as a phrase that starts with a verb.

    effect: the change that the motion proposes.
    """
    language = names.language
    match effect:
        case Form(committee, remit, people):
            return language.gettext(
                "form %(committee)s with %(people)s, to decide on: %(remit)s",
                committee=format_committee_name(committee, language),
                people=format_member_names(names, people),
                remit=format_one_line(remit),
            )
        case Reform(committee, remit, people):
            label = format_committee_name(committee, language)
            members = None if people is None else format_member_names(names, people)
            if members is None:
                return language.gettext(
                    "let %(committee)s decide on: %(remit)s", committee=label, remit=format_one_line(remit or "")
                )
            if remit is None:
                return language.gettext(
                    "change the members of %(committee)s to %(people)s", committee=label, people=members
                )
            return language.gettext(
                "change the members of %(committee)s to %(people)s, to decide on: %(remit)s",
                committee=label,
                people=members,
                remit=format_one_line(remit),
            )
        case Dissolve(committee):
            return language.gettext("dissolve %(committee)s", committee=format_committee_name(committee, language))
        case Overrule(decided):
            vote = describe_ballot(service, council, council.box.ballots.get(decided))
            return language.gettext("overturn what a committee decided in %(vote)s", vote=vote)


def describe_committee_effect(
    service: CouncilSource, council: Council, names: PeopleNames, effect: Mapping[str, Any]
) -> str:
    """Describe a change that a decision made to a committee, as a sentence without its full stop.

    effect: the change, as plain data.
    """
    language, kind = names.language, effect["kind"]
    label = format_committee_name(effect["committee"], language)
    if kind == "form":
        return language.gettext(
            "%(committee)s was formed: %(people)s",
            committee=label,
            people=format_member_names(names, effect["members"]),
        )
    if kind == "reform":
        return language.gettext(
            "%(committee)s was changed: %(people)s",
            committee=label,
            people=format_member_names(names, effect["members"]),
        )
    if kind == "dissolve":
        return language.gettext("%(committee)s was dissolved", committee=label)
    vote = describe_ballot(service, council, council.box.ballots.get(effect["decided"]))
    return language.gettext("the council overturned what %(committee)s decided in %(vote)s", committee=label, vote=vote)
