"""Queries about secret ballots: the keys and the format for encrypting votes, and who could read the votes."""

from collections.abc import Sequence
from math import comb
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.secret_ballots import (
    ServerRole,
    find_sole_observer,
    list_secrecy_notes,
    list_teller_administrators,
    name_administrator,
)
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas.votes import SealingAnswer, SecrecyAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.lost_keys import list_awaited_key_holders
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.tellers.secret_votes import MAX_QUORUMS, get_choice_format

_ENGLISH: Final = Language()


def build_secrecy_answer(service: CouncilSource, council: Council, language: Language = _ENGLISH) -> SecrecyAnswer:
    """Return whether a secret ballot can be opened now, with which keys, and who could read the votes."""
    link = council.branch.links[-1]
    charter = council.charter
    quorum = charter.profile().q
    keys = council.ballot_box.keys.to_name([teller.key for teller in link.tellers])
    # Votes are sealed for each possible quorum, so only eight of ten tellers can open them.
    while comb(len(keys), quorum) > MAX_QUORUMS:
        keys.pop()
    tellers = sorted(council.ballot_box.keys.all[key][0] for key in keys)
    is_ready = charter.secret and len(keys) >= quorum
    admins = list_teller_administrators(PeopleNames(service, council), link, tellers) if is_ready else []
    return SecrecyAnswer(
        on=charter.secret,
        ready=is_ready,
        keys=[format_operation_id(key) for key in keys],
        words=list_secrecy_notes(admins, quorum, len(link.members), language) if is_ready else [],
        openers=admins,
        needed=quorum,
    )


def list_openers(names: PeopleNames, council: Council, ballot: Ballot) -> list[str]:
    """Return the name of the administrator of each computer that decrypts the votes of a secret ballot.

    A name is empty if no member has listed the computer. The list is empty for other ballots.
    """
    return (
        []
        if ballot.votes is None
        else list_teller_administrators(names, council.branch.links[ballot.epoch], ballot.votes.tellers)
    )


def find_server_role(
    names: PeopleNames, epoch: BranchEpoch, openers: Sequence[str], needed: int, server: bytes
) -> ServerRole:
    """Return whether the administrator of the node that serves a page is also the one who could decrypt votes alone.

    epoch: the signed state whose tellers count the ballot.
    openers, needed: as in `describe_vote_secrecy`.
    server: that node's key.
    """
    is_sole_teller = [teller.node for teller in epoch.tellers] == [server]
    is_observer = find_sole_observer(openers, needed) == name_administrator(names, epoch, server)
    return "counting" if is_sole_teller or is_observer else "separate"


def list_awaited_openers(names: PeopleNames, council: Council, ballot: Ballot) -> list[str]:
    """Return those of `list_openers` whose computers a closed ballot waits for, since others have lost their keys."""
    awaited = list_awaited_key_holders(ballot)
    return list_teller_administrators(names, council.branch.links[ballot.epoch], awaited) if awaited else []


def build_sealing(ballot: Ballot, voter: bytes) -> SealingAnswer | None:
    """Return the public keys and the format with which a voter's program encrypts (seals) a secret vote.

    None if votes are not secret.

    voter: the voter's membership.
    """
    votes = ballot.votes
    question = ballot.body.question
    if votes is None:
        return None
    kind, answers, options = get_choice_format(question)
    return SealingAnswer(
        keys=[key.hex() for key in votes.sums],
        context=(ballot.id + voter).hex(),
        sort=kind,
        answers=list(answers),
        options=options,
    )
