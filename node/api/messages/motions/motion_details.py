"""Describe motions about members and rules: the question, what would follow, and how many have to agree."""

from collections.abc import Sequence
from typing import Final

from node.api.messages.ballots.assembly_rules import describe_share_risk
from node.api.messages.federation.matters import format_matter_question, list_matter_consequences
from node.api.messages.members.consequences import list_leaving_consequences
from node.api.messages.motions.charter_diff import find_charter_data
from node.api.messages.motions.charter_prices import list_charter_warnings
from node.api.messages.motions.rule_changes import (
    describe_rule_changes,
    describe_vote_observers,
    only_enables_assemblies,
    only_enables_secret_votes,
)
from node.api.messages.people import PeopleNames
from node.api.messages.phrases import format_task, format_term
from node.api.messages.reader_context import join_names
from node.api.messages.tellers.tellers import describe_handover
from node.i18n.languages import Language, gettext_noop
from protocol.council.council import Council
from protocol.council.epoch.motions import MotionCount
from protocol.council.epoch.record import Motion
from protocol.council.operations.kinds import CharterChange, Effect, Office, Rekey, Remove, SetShares, TellersChange
from protocol.council.operations.seats import HandUp, Join, Mandated, Part, Recall, SeatChild
from protocol.light_client.mandate import Mandate

_MAX_NAMED_RULES: Final = 2
"""The number of changed rules that the short question about a new charter names."""


def preview_assent_count(council: Council, effect: Effect) -> MotionCount:
    """Count how many members, out of how many, would have to agree to a change (`effect`) if it were proposed now."""
    return council.count(Motion(b"", council.head.number, effect, {}))


def format_motion_question(
    council: Council, names: PeopleNames, effect: Effect | None, language: Language
) -> str | None:
    """Return a motion as a question for a heading, such as `Should we allow secret votes?`

    Return None for the kinds of motions that other modules describe.

    effect: the change that the motion proposes.
    """
    match effect:
        case Remove(membership):
            return language.gettext("Should we ask %(name)s to leave?", name=names.person(membership).name)
        case Rekey(membership=membership):
            return language.gettext("Should %(name)s get new keys?", name=names.person(membership).name)
        case CharterChange(charter, replaces):
            old = find_charter_data(council, replaces) or council.charter.data()
            if only_enables_secret_votes(old, charter):
                return language.gettext("Should we allow secret votes?")
            if only_enables_assemblies(old, charter):
                return language.gettext("Should our general assemblies decide here?")
            return language.gettext("Should we approve these rules?")
        case Join(parent):
            return language.gettext(
                "Should we join %(council)s, to decide together what affects us all?", council=names.council(parent)
            )
        case HandUp():
            return format_matter_question(council, names.council(effect.parent), effect, language)
        case Part(parent):
            return language.gettext("Should we leave %(council)s?", council=names.council(parent))
        case Recall(parent, person):
            return language.gettext(
                "Should %(name)s stop representing us in %(council)s?",
                name=names.key_holder(person),
                council=names.council(parent),
            )
        case Mandated(parent, [first, *_]) if (substitute := _find_new_substitute(council, effect)) is not None:
            return language.gettext(
                "Should %(other)s stand in if %(name)s cannot represent us in %(council)s?",
                other=names.key_holder(substitute),
                name=names.key_holder(first.person),
                council=names.council(parent),
            )
        case Mandated(parent, [first, *_]):
            replaced = _find_replaced_mandate(council, effect)
            heading = gettext_noop("Should %(name)s represent us in %(council)s?")
            if replaced is not None and replaced.delegates[0][0] == first.person:
                heading = gettext_noop("Should %(name)s continue to represent us in %(council)s?")
                if replaced.until == effect.until and replaced.delegates[0][1] != first.device:
                    heading = gettext_noop(
                        "Should we stop the phone that %(name)s lost from acting for us in %(council)s?"
                    )
            return language.gettext(heading, name=names.key_holder(first.person), council=names.council(parent))
        case SeatChild(application) if (applicant := names.applicant_council(application)) is not None:
            return language.gettext("%(words)s would like to decide with us. Do you agree?", words=applicant)
        case TellersChange(tellers=tellers):
            computers = language.format_list([names.computer(teller.node) for teller in tellers])
            return language.ngettext(
                "Should %(computers)s do the counting for us?",
                "Should %(computers)s do the counting for us?",
                len(tellers),
                computers=computers,
            )
        case Office(office, members):
            return _format_office_question(office, _join_member_names(names, members, language), len(members), language)
        case _:
            return None


def format_short_question(
    council: Council, names: PeopleNames, effect: Effect | None, language: Language
) -> str | None:
    """Return a motion as a question for lists and notifications, which do not show the details.

    For a new charter, the first changed rules follow the question. Return None for the kinds of motions that other
    modules describe.

    effect: the change that the motion proposes.
    """
    question = format_motion_question(council, names, effect, language)
    if question is None or not isinstance(effect, CharterChange):
        return question
    old = find_charter_data(council, effect.replaces) or council.charter.data()
    if only_enables_secret_votes(old, effect.charter):
        return question
    changes = describe_rule_changes(old, effect.charter, len(council.head.members), language, done=True)
    return " ".join([question, *changes[:_MAX_NAMED_RULES], *(["…"] if changes[_MAX_NAMED_RULES:] else [])])


def _find_replaced_mandate(council: Council, effect: Mandated) -> Mandate | None:
    """Return the mandate (the right to represent this council in another) that a new one would replace.

    None if there is none, or if it ends before the new one begins.

    effect: the new mandate, as a motion proposes it.
    """
    mandate = council.head.mandates.get(effect.parent)
    return None if mandate is None or mandate.until < effect.since else mandate


def _find_new_substitute(council: Council, effect: Mandated) -> bytes | None:
    """Return the new substitute, if a motion adds exactly one and keeps the delegate. None for other motions.

    effect: the delegates that the motion proposes.
    """
    replaced = _find_replaced_mandate(council, effect)
    first, *others = [delegate.person for delegate in effect.delegates]
    if replaced is None or replaced.delegates[0][0] != first or replaced.until != effect.until:
        return None
    new = [person for person in others if person not in dict(replaced.delegates)]
    return new[0] if len(new) == 1 else None


def _format_office_question(office: str, people: str, count: int, language: Language) -> str:
    """Return the question whether some members should hold an office.

    people: their names.
    count: the number of those members; 0 asks whether the office should have no holder.
    """
    if office == "treasurer" and not count:
        return language.gettext("Should we have no treasurer any more?")
    if office == "treasurer":
        return language.ngettext(
            "Should %(people)s be our treasurer?", "Should %(people)s be our treasurers?", count, people=people
        )
    task = format_task(office, language)
    if not count:
        return language.gettext("Should no one have the role “%(task)s” any more?", task=task)
    return language.ngettext(
        "Should %(people)s take on the role “%(task)s”?",
        "Should %(people)s take on the role “%(task)s”?",
        count,
        people=people,
        task=task,
    )


def _join_member_names(names: PeopleNames, members: Sequence[bytes], language: Language) -> str:
    return join_names([names.person(member).name for member in members], language)


def describe_open_motion(council: Council, names: PeopleNames, id: bytes) -> list[str]:
    """Return the result of `list_motion_consequences` for the open motion `id`. Empty for any other id."""
    motion = council.pending().motions.get(id)
    return [] if motion is None else list_motion_consequences(council, names, motion.effect, names.language)


def list_motion_consequences(
    council: Council, names: PeopleNames, effect: Effect | None, language: Language
) -> list[str]:
    """Return sentences that tell members what happens if a motion passes, such as that a removed member cannot vote.

    effect: the change that the motion proposes.
    """
    match effect:
        case Remove(membership):
            name = names.person(membership).name
            return [
                language.gettext("%(name)s can read this and reply, but has no vote on it.", name=name),
                language.gettext(
                    "%(name)s will no longer be able to vote here or open these pages. What they wrote stays.",
                    name=name,
                ),
                *(warning.words for warning in list_leaving_consequences(council, names, membership, voluntary=False)),
            ]
        case Rekey(membership=membership):
            name = names.person(membership).name
            return [
                language.gettext("Only say yes if %(name)s has told you so in person or on the phone.", name=name),
                language.gettext(
                    "The new phone will then act for %(name)s. The old phone and the old 24 recovery words will stop working.",
                    name=name,
                ),
            ]
        case CharterChange(charter, replaces):
            before = find_charter_data(council, replaces) or council.charter.data()
            changes = describe_rule_changes(before, charter, len(council.head.members), language)
            return (
                [*changes, describe_vote_observers(council, names, language)]
                if only_enables_secret_votes(before, charter)
                else [*list_charter_warnings(before, charter, len(council.head.members), language), *changes]
            )
        case Join(parent):
            return describe_joining(names.council(parent), language)
        case HandUp():
            return list_matter_consequences(council, names.council(effect.parent), effect, language)
        case Part(parent):
            return [
                language.gettext(
                    "No one will represent us in %(council)s any more, and what is decided there will no longer apply here. No one there has to agree.",
                    council=names.council(parent),
                )
            ]
        case Recall(parent, person):
            mandate = council.head.mandates.get(parent)
            delegates = () if mandate is None else mandate.delegates
            remaining = [names.key_holder(other) for other, _ in delegates if other != person]
            if remaining:
                return [language.gettext("%(name)s will then represent us there straight away.", name=remaining[0])]
            return [language.gettext("No one will then represent us there until we choose someone.")]
        case Mandated():
            return _describe_mandate(council, names, effect, language)
        case TellersChange(profile, tellers) if len(tellers) > 1:
            return describe_handover(council.head.profile, profile, language)
        case TellersChange(profile):
            return [
                language.gettext(
                    "It counts our votes and puts our decisions into effect, so it has to be on. It decides nothing itself."
                ),
                *describe_handover(council.head.profile, profile, language),
            ]
        case SetShares():
            return [*filter(None, [describe_share_risk(council, language)])]
        case Office(office):
            holders = council.head.offices.get(office, ())
            if not holders:
                return []
            return [language.gettext("Currently: %(people)s.", people=_join_member_names(names, holders, language))]
        case _:
            return []


def describe_joining(name: str, language: Language) -> list[str]:
    """Return sentences that tell members what follows if their council joins the parent council called `name`."""
    return [
        language.gettext("We choose who represents us in %(council)s, and tell them how to vote.", council=name),
        language.gettext("We can leave at any time, and no one there has to agree."),
    ]


def _describe_mandate(council: Council, names: PeopleNames, effect: Mandated, language: Language) -> list[str]:
    """Return sentences about a motion on who represents this council in a parent council.

    They say whom the delegate replaces, for how long, who is the first substitute, and which substitutes drop out.

    effect: the new delegate and substitutes, as the motion proposes them.
    """
    replaced, people = _find_replaced_mandate(council, effect), [delegate.person for delegate in effect.delegates]
    first, *others = [names.key_holder(person) for person in people]
    sentences = []
    if replaced is not None and replaced.delegates[0][0] != people[0]:
        predecessor = names.key_holder(replaced.delegates[0][0])
        sentences.append(
            language.gettext("%(name)s will represent us there instead of %(before)s.", name=first, before=predecessor)
        )
    elif replaced is not None and replaced.until == effect.until:
        sentences.append(language.gettext("%(name)s continues to represent us for as long as we decided.", name=first))
    if replaced is None or replaced.until != effect.until:
        sentences.append(
            language.gettext("This applies %(time)s.", time=format_term(effect.since, effect.until, language))
        )
    if others:
        sentences.append(language.gettext("If %(name)s cannot, %(other)s stands in.", name=first, other=others[0]))
    else:
        sentences.append(language.gettext("If %(name)s cannot, no one stands in.", name=first))
    dropped = [] if replaced is None else [person for person, _ in replaced.delegates[1:] if person not in people]
    return [
        *sentences,
        *(language.gettext("%(name)s would no longer stand in.", name=names.key_holder(person)) for person in dropped),
    ]


# --- rules ------------------------------------------------------------------------------------
