"""Warn a member who is about to propose a change about open ballots and motions on the same subject."""

from collections.abc import Mapping
from typing import Any

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.ballots.ballot_ends import describe_until
from folkmoot.views.messages.ballots.ballot_events import describe_ballot
from folkmoot.views.messages.json_data import effect_data, is_same_effect
from folkmoot.views.messages.motions.decision_subjects import find_decision_subject
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.mandate_renewal import list_recall_warnings, map_recall_warnings
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.queries.motions.overtaken_rules import find_overtaken_change
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas import ConsequenceAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.council.operations.seats import Recall


def list_related_items(
    service: CouncilSource, council: Council, names: PeopleNames, wanted: Mapping[str, Any] | None, *, by_vote: bool
) -> list[ConsequenceAnswer]:
    """List warnings about open ballots and motions that have the same subject as a change that a member wants.

    A motion for exactly this change is not listed, since the member then simply agrees to that motion.

    wanted: the change, as plain data.
    by_vote: whether a ballot is to decide on it, and not a motion.
    """
    subject = find_decision_subject(wanted)
    language = names.language
    warnings = list[str]()
    if subject is None or wanted is None:
        return []
    for ballot in council.ballot_box.running.values():
        is_related = (
            ballot.body.effect is not None and find_decision_subject(effect_data(ballot.body.effect)) == subject
        )
        if is_related and (standing := find_standing(service, council, ballot)).phase == "open":
            until = describe_until(standing, language, service.clock())
            title = capitalize(describe_ballot(service, council, ballot), language)
            if subject[0] == "charter":
                text = language.gettext(
                    "%(title)s would also change how we decide. It is open %(until)s.", title=title, until=until
                )
                text += " " + language.gettext("If your change is decided first, that vote will have no result.")
            else:
                text = language.gettext(
                    "%(title)s is about the same thing. It is open %(until)s.", title=title, until=until
                )
            warnings.append(text)
    for motion in group_twins(council).pending:
        data = effect_data(motion.effect.data())
        if (
            find_decision_subject(data) != subject
            or find_superseded_reason(council, motion, service.clock()) is not None
        ):
            continue
        # Members often agree to one version after another, which needs no warning.
        if by_vote or not (is_same_effect(data, wanted) or subject[0] == "adopt"):
            warnings += _describe_rival(service, council, names, motion)
    for parent in sorted(council.head.parents):
        mandate = council.head.mandates.get(parent)
        if mandate and effect_data((recall := Recall(parent, mandate.delegates[0][0])).data()) == wanted:
            warnings += list_recall_warnings(service, council, recall, language)
        for person, warning in map_recall_warnings(service, council, parent, language).items():
            if wanted.get("parent") == parent.hex() and person.hex() in _list_proposed_people(wanted):
                warnings.append(warning)
    return [ConsequenceAnswer(kind="beside", words=text) for text in warnings]


def _list_proposed_people(wanted: Mapping[str, Any]) -> list[object]:
    """List the keys, in hex, of those whom a change could make delegates or substitutes."""
    offers = wanted.get("delegates") or wanted.get("candidates")
    return [one.get("person") for one in offers if isinstance(one, Mapping)] if isinstance(offers, list) else []


def _describe_rival(service: CouncilSource, council: Council, names: PeopleNames, motion: Motion) -> list[str]:
    """Return a warning about a motion on the same subject. All rules are one subject, so it may be about another."""
    language = names.language
    is_about_rules = isinstance(motion.effect, CharterChange)
    what = describe_motion(service, council, names, motion.effect)
    if council.passed(motion.id):
        if is_about_rules:  # A new change builds on this one.
            return []
        return [language.gettext("We have just decided this: %(what)s. Your request would replace it.", what=what)]
    overtaken = find_overtaken_change(council, motion.id)
    name = names.person(council.membership_of(overtaken.motions[0] if overtaken else motion.id)).name
    if is_about_rules:
        text = language.gettext(
            "%(name)s also wants to change how we decide: %(what)s. That may be decided first.", name=name, what=what
        )
    else:
        text = language.gettext(
            "%(name)s has already asked for something like this: %(what)s. That may be decided first.",
            name=name,
            what=what,
        )
    return [text]
