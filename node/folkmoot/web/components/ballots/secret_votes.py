"""Describe secret votes to a member who is about to ask a question, or to answer one.

The pages show who could look at the votes, or what the council has to change to allow secret votes.
"""

from collections.abc import Sequence
from typing import NamedTuple

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.secret_ballots import (
    describe_opening_quorum,
    describe_vote_secrecy,
    find_sole_observer,
    format_administrators,
    format_secret_label,
    summarize_secrecy,
)
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.messages.motions.rule_changes import describe_vote_observers
from folkmoot.views.messages.rule_versions import FORMER_TELLER_WARNING, list_outdated_nodes, list_unknown_nodes
from folkmoot.views.queries import councils
from folkmoot.views.queries.ballots.secret_ballots import build_secrecy_answer, find_server_role, list_openers
from folkmoot.views.queries.federation.seats import list_outdated_seats
from folkmoot.views.schemas import ListedNode
from folkmoot.views.schemas.votes import SecrecyAnswer
from folkmoot.web.components.first_evening import build_base_charter
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import SECRET_RULES, parse_charter
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.council.rules import get_rules
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.secret_ballots.threshold_encryption import MIN_VOTES


class RulesOffer(NamedTuple):
    """A ready-made motion to allow secret votes.

    It holds the encoded change, how many members have to agree, and warnings, such as about outdated programs.
    """

    effect: str
    """The motion's effect in canonical CBOR, as hex."""
    needed: int
    """The number of members who have to agree."""
    moved: str | None
    """The open motion for the same change, if there is one."""
    looks: str
    """A sentence that names the people who could still see how each member votes."""
    stops: str | None
    """Why the tellers would stop counting after the change, as a sentence to show. None if they would not.

    If there is a reason, no one should propose the change.
    """
    old: list[str]
    """Sentences about members whose version of the program is too old for the change."""
    includes_usual: bool
    """Whether the motion also replaces a new council's first rules by the usual ones (see `build_base_charter`)."""


class SecrecyOptions(NamedTuple):
    """The data on secret votes in the form for a new ballot: whether they are possible, and who could see them.

    secrecy: whether a secret ballot can be opened now, and who could decrypt its votes. None if there are too few
        members for secret votes.
    offer: a ready-made motion that allows secret votes. None if the council has decided that already, or is too small.
    """

    secrecy: SecrecyAnswer | None
    offer: RulesOffer | None
    nobody: str = ""
    """The label of the option for secret votes, which says who could see them."""
    readers: str = ""
    """The sentence about who could find out, as voters on these pages will read it."""
    alone: str | None = None
    """The person who could look at the votes alone, if there is one."""
    at_the_end: str | None = None
    """A sentence about how many tellers may be offline at the end, or why other tellers would be better."""
    fewest_votes: int = MIN_VOTES
    """The number of votes without which a secret ballot has no result."""


def describe_ballot_secrecy(visit: Visit, ballot: Ballot) -> list[str]:
    """Return what a page shows above the answers of a secret ballot: who could find out. Empty for other ballots."""
    if not ballot.secret:
        return []
    openers = list_openers(visit.names, visit.council, ballot)
    needed = ballot.profile.q
    epoch = visit.council.branch.links[ballot.epoch]
    server = find_server_role(visit.names, epoch, openers, needed, visit.service.node)
    question = build_shown_question(visit.names, ballot)
    return summarize_secrecy(openers, needed, get_reader(visit).language, question.options, server)


def get_secrecy_options(visit: Visit, *, in_committee: bool = False) -> SecrecyOptions:
    """Return what the form for a new ballot shows about secret votes.

    That is whether they are possible in this council and who could decrypt them, or else a ready-made motion to allow
    them. Classes of members rule them out, except in a committee.
    """
    council = visit.council
    if len(council.head.members) < MIN_VOTES or (council.charter.ballots.classes and not in_committee):
        return SecrecyOptions(None, None)
    secrecy = build_secrecy_answer(visit.service, council, get_reader(visit).language)
    if not secrecy.ready:
        is_decided = secrecy.on or SECRET_RULES in council.coming().charter.rules
        return SecrecyOptions(secrecy, None if is_decided else _build_offer(visit))
    quorum = (secrecy.openers, secrecy.needed)
    language = get_reader(visit).language
    server = find_server_role(visit.names, council.branch.links[-1], *quorum, visit.service.node)
    return SecrecyOptions(
        secrecy,
        None,
        format_secret_label(*quorum, language, server),
        describe_vote_secrecy(*quorum, language, server),
        find_sole_observer(*quorum),
        describe_opening_quorum(*quorum, language),
    )


def _build_offer(visit: Visit) -> RulesOffer:
    council = visit.council
    language = get_reader(visit).language
    charter = council.coming().charter
    base = build_base_charter(visit.service, council)
    rules = [*charter.rules, SECRET_RULES]
    effect = CharterChange(parse_charter({**base, "rules": rules}).data(), charter.digest())
    stops, old = check_programs(visit, rules)
    return RulesOffer(
        effect=encode(effect.data()).hex(),
        needed=preview_assent_count(council, effect).needed,
        moved=visit.find_open_motion(effect),
        looks=describe_vote_observers(council, visit.names, language),
        stops=stops,
        old=old,
        includes_usual=base != charter.data(),
    )


def check_programs(visit: Visit, rules: Sequence[str]) -> tuple[str | None, list[str]]:
    """Return `RulesOffer.stops` and `RulesOffer.old` for a change to these versions of the protocol's rules."""
    council = visit.council
    language = get_reader(visit).language
    network = visit.hall.local.network
    network.start_survey(council.head.listed())
    nodes = councils.list_nodes(visit.service, council, network)
    stops = _find_blocker([node for node in nodes if node.teller], rules, council.charter.profile().q, language)
    # Tellers that are not needed for the quorum are among the computers that may be too old.
    old = _list_outdated_nodes([node for node in nodes if stops is None or not node.teller], rules, language)
    behind = sorted(map(visit.names.council, list_outdated_seats(visit.service, council, network, rules)))
    if behind and not set(rules) <= set(council.charter.rules):
        old.append(
            language.gettext(
                "Ask %(councils)s to install the latest version of Folkmoot first. With an older one, they could no longer take part here.",
                councils=language.format_list(behind),
            )
        )
    if council.head.former and get_rules(rules).one_door and not council.charter.behaviour.one_door:
        old.append(language.gettext(FORMER_TELLER_WARNING))
    return stops, old


def _find_blocker(tellers: Sequence[ListedNode], rules: Sequence[str], needed: int, language: Language) -> str | None:
    """Return why the tellers would stop counting after a change to these rules, or None if they would continue.

    A teller whose program does not know the new rules signs nothing.

    needed: how many tellers have to sign.
    """
    if outdated := list_outdated_nodes(tellers, rules):
        return language.gettext(
            "The version of Folkmoot used by %(people)s is too old for this, and nothing could be decided any more. The latest version has to be installed there first.",
            people=_format_administrators(outdated, language),
        )
    unknown = list_unknown_nodes(tellers)
    if len(tellers) - len(unknown) < needed:
        return language.gettext(
            "The version of Folkmoot used by %(people)s may be too old for this: it has not been online for a while. Check again when it is.",
            people=_format_administrators(unknown, language),
        )
    return None


def _list_outdated_nodes(nodes: Sequence[ListedNode], rules: Sequence[str], language: Language) -> list[str]:
    warnings = []
    if outdated := list_outdated_nodes(nodes, rules):
        warnings.append(
            language.gettext(
                "The version of Folkmoot used by %(people)s is too old for this: it will get nothing new from us until the latest version is installed there.",
                people=_format_administrators(outdated, language),
            )
        )
    if unknown := list_unknown_nodes(nodes):
        warnings.append(
            language.gettext(
                "The version of Folkmoot used by %(people)s may be too old for this: it has not been online for a while.",
                people=_format_administrators(unknown, language),
            )
        )
    return warnings


def _format_administrators(nodes: Sequence[ListedNode], language: Language) -> str:
    return format_administrators([node.name or "" for node in nodes], language)
