"""Describe what motions (proposed changes to a council) would do, in phrases such as `let Ana in`."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from node.api.messages.ballots.shown_question import build_shown_question
from node.api.messages.discussion.attachments import describe_version, format_version_title
from node.api.messages.federation.instructed_answers import describe_instructed_answer
from node.api.messages.federation.reviews import describe_review_motion
from node.api.messages.federation.seats import describe_seat_motion
from node.api.messages.federation.waiting_effects import describe_ballot_title
from node.api.messages.motions.charter_diff import describe_charter_changes, find_charter_data
from node.api.messages.motions.committees import describe_committee_motion
from node.api.messages.people import PeopleNames, short_key
from node.api.messages.phrases import format_member_names, format_one_line
from node.councils.visitor_view import CouncilSource
from protocol.council.charter import Charter
from protocol.council.council import Council
from protocol.council.operations.committees import Dissolve, Form, Overrule, Reform
from protocol.council.operations.kinds import (
    Admit,
    Adopt,
    CharterChange,
    Effect,
    Elect,
    Erase,
    Office,
    Rekey,
    Remove,
    SetShares,
    TellersChange,
)
from protocol.council.operations.reviews import Answer, Ask, Stay
from protocol.council.operations.seats import ElectDelegates, Instruct
from protocol.ids import format_did_key
from protocol.light_client.instruction import apply_instruction
from protocol.tellers.teller_profiles import TELLER_PROFILES


def describe_motion(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    effect: Effect | Elect | ElectDelegates,
    before: Charter | None = None,
) -> str:
    """Describe what a motion would do, as a phrase such as `let Ana in` or `change our rules`.

    effect: the change that it proposes.
    before: the charter that was in force when the motion was made; None if that is the present one.
    """
    language = names.language
    match effect:
        case Admit(request):
            application = council.pending().requests.get(request)
            name = (
                names.person(request).name if application is None else names.applicant(request, application[2].person)
            )
            return language.gettext("let %(name)s in", name=name)
        case Remove(membership):
            return language.gettext("ask %(name)s to leave", name=names.person(membership).name)
        case Rekey(membership=membership, person=person):
            name = names.person(membership).name
            if not language.is_precise:
                return language.gettext("give %(name)s new keys", name=name)
            return f"give {name} the new key {short_key(format_did_key(person))}"
        case CharterChange():
            return (
                language.gettext("change our rules")
                if not language.is_precise
                else _describe_charter_change(council, names, effect, before)
            )
        case TellersChange(tellers=tellers, profile=profile):
            computers = language.format_list([names.computer(teller.node) for teller in tellers])
            may_be_off = (
                0 if profile not in TELLER_PROFILES else TELLER_PROFILES[profile].n - TELLER_PROFILES[profile].q
            )
            if len(tellers) == 1:
                return language.gettext("make %(computers)s the counting computer", computers=computers)
            if not may_be_off:
                return language.gettext(
                    "make %(computers)s the counting computers, which all have to be on", computers=computers
                )
            return language.ngettext(
                "make %(computers)s the counting computers, of which %(needed)s must be on and reach each other",
                "make %(computers)s the counting computers, of which %(needed)s must be on and reach each other",
                len(tellers) - may_be_off,
                computers=computers,
                needed=len(tellers) - may_be_off,
            )
        case Adopt(version=version, matter=matter):
            return language.gettext(
                "approve %(text)s",
                text=format_text_with_matter(names, describe_version(service, council, version), matter),
            )
        case Erase(operation, attachment):
            name = get_author_name(council, names, operation)
            if not language.is_precise:
                return language.gettext("delete something %(name)s wrote", name=name)
            return f"erase attachment {attachment} of what {name} wrote"
        case Office(office, holders):
            return _describe_office_motion(names, office, format_member_names(names, holders), len(holders))
        case Elect(office=office):
            return _describe_office_motion(names, office, language.gettext("the person who is chosen"), 1)
        case SetShares(shares):
            return language.gettext("change the shares of our votes: %(shares)s", shares=format_shares(names, shares))
        case Form() | Reform() | Dissolve() | Overrule():
            return describe_committee_motion(service, council, names, effect)
        case Instruct():
            return _describe_instruction_motion(service, names, effect)
        case Ask() | Stay() | Answer():
            return describe_review_motion(service, council, names, effect)
        case _:
            return describe_seat_motion(council, names, effect)


def format_shares(names: PeopleNames, shares: Iterable[Sequence[Any]]) -> str:
    """List members with the number of voting shares that each holds, such as `Ada 250 and Ben 0`.

    shares: pairs of a membership and a number of shares.
    """
    language = names.language
    return language.format_list([f"{names.person(member).name} {language.number(number)}" for member, number in shares])


def _describe_charter_change(
    council: Council, names: PeopleNames, effect: CharterChange, before: Charter | None
) -> str:
    """Describe a change of the charter, with every field that changes.

    effect: the new charter.
    before: the old one, None for the present one.
    """
    current = find_charter_data(council, effect.replaces)
    if before is not None:
        current = before.data() if effect.replaces == before.digest() else None
    if current is not None:
        return f"change our rules: {describe_charter_changes(names, current, effect.charter)}"
    earlier = next((charter for charter in reversed(council.charters) if charter.digest() == effect.replaces), None)
    changes = "" if earlier is None else f": {describe_charter_changes(names, earlier.data(), effect.charter)}"
    return f"change rules that have been replaced since{changes}"


def format_text_with_matter(names: PeopleNames, text: str, matter: str) -> str:
    """Append a proposal's subject (matter) to its title (`text`), as in `'Ferry' about “transport”`.

    matter: a subject that councils can delegate to their parent; the proposal then binds only those that did. If it is
        empty, `text` is returned unchanged.
    """
    if not matter:
        return text
    return names.language.gettext("%(text)s about “%(matter)s”", text=text, matter=format_one_line(matter))


def get_author_name(council: Council, names: PeopleNames, operation: bytes) -> str:
    """Return the name of an operation's author."""
    return names.person(council.membership_of(operation)).name


def _describe_office_motion(names: PeopleNames, office: str, holders: str, count: int) -> str:
    """Describe a motion that fills or vacates an office, as a phrase such as `make Ana our treasurer`.

    holders: the names of the new holders, empty if there are none.
    count: the number of new holders.
    """
    language, role = names.language, " ".join(office.split())
    if office == "treasurer":
        if not holders:
            return language.gettext("have no treasurer")
        return language.ngettext(
            "make %(people)s our treasurer", "make %(people)s our treasurers", count, people=holders
        )
    if not holders:
        return language.gettext("give the role “%(office)s” to no one", office=role)
    return language.gettext("give the role “%(office)s” to %(people)s", office=role, people=holders)


# --- instructions for parent councils ----------------------------------------------------------


def _describe_instruction_motion(service: CouncilSource, names: PeopleNames, effect: Instruct) -> str:
    language, parent = names.language, names.council(effect.parent)
    texts = find_instruction_texts(service, names, effect.data())
    if texts is None:
        return language.gettext("decide our vote in %(council)s", council=parent)
    title, answer, has_choice = texts
    if has_choice:
        return language.gettext(
            "let our delegate in %(council)s choose our answer to %(vote)s from: %(what)s",
            council=parent,
            vote=title,
            what=answer,
        )
    return language.gettext("answer %(vote)s in %(council)s with: %(what)s", council=parent, vote=title, what=answer)


def find_instruction_texts(
    service: CouncilSource, names: PeopleNames, effect: Mapping[str, Any]
) -> tuple[str, str, bool] | None:
    """Describe a decision about how this council votes in a ballot of its parent council.

    Returns the ballot's title, the vote in words, and whether it leaves a choice to the delegate who votes for this
    council. None if the ballot is not on this node.

    effect: the decision, as plain data.
    """
    parent = service.councils.get(effect["parent"])
    ballot = None if parent is None else parent.box.ballots.get(effect["ballot"])
    instruction = apply_instruction({}, 0, dict(effect)).get((effect["parent"], effect["ballot"]))
    if parent is None or ballot is None or instruction is None:
        return None
    answer = describe_instructed_answer(names, build_shown_question(PeopleNames(service, parent), ballot), instruction)
    if instruction.why:
        answer = names.language.gettext("%(what)s, because: %(why)s", what=answer, why=format_one_line(instruction.why))
    title = describe_ballot_title(service, parent, ballot)
    if ballot.body.endorses in parent.talk.proposal_of and not names.language.is_precise:
        # Members know the title of the text, not that of the ballot about it.
        title = format_version_title(service, parent, ballot.body.endorses)
    vote = (
        names.language.gettext("a vote")
        if title is None
        else names.language.gettext("“%(title)s”", title=format_one_line(title))
    )
    return vote, answer, bool(instruction.allowed)
