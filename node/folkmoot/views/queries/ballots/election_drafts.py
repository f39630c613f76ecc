"""Plan the question and the effect of a program's ballot that fills an office."""

from collections.abc import Sequence
from typing import Final

from folkmoot.engine.context import NodeContext
from folkmoot.errors import Refused
from folkmoot.formats.parsing.ballot_question import parse_question
from folkmoot.formats.parsing.elections import NO_ONE
from folkmoot.formats.parsing.office_elections import build_election_effect, build_ticked_question, can_elect
from folkmoot.support.name_matching import normalized_name
from folkmoot.views.queries.councils import list_members
from folkmoot.views.schemas import MemberAnswer
from folkmoot.views.schemas.ballot_drafts import BallotAsked
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Elect
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_KEY_ENDING: Final = 8  # characters


def build_election(
    local: NodeContext, council: Council, asked: BallotAsked, office: str
) -> tuple[BallotQuestion, Elect]:
    """Return the question and the effect for a request with `elect`. Raise `Refused` if it is no valid election."""
    options = list(asked.options)
    rule = asked.rule
    settings = asked.settings
    if len(options) < asked.seats:
        raise Refused("ballot-election", "An election needs at least as many candidates in `options` as it has seats.")
    roll = list_members(local.service, council)
    is_ticked = rule is None and not settings
    people = [None if one == settings.get("status_quo") else _find_candidate(roll, one) for one in options]
    ids = [None if one is None else one.membership for one in people]
    effect = build_election_effect(office, list(council.head.offices), [*ids, None] if is_ticked else ids)
    names = [text if one is None else _name_candidate(roll, one) for text, one in zip(options, people, strict=True)]
    if is_ticked:
        return build_ticked_question(names, asked.seats, len(roll), for_command=False), effect
    written = [f"{name}={value}" for name, value in settings.items()]
    question = parse_question(rule, names, asked.seats, written, len(roll), for_command=False)
    if not can_elect(question):
        raise Refused("ballot-election", "An election needs a rule that chooses between people, such as stv-scottish.")
    return question, effect


def _find_candidate(roll: Sequence[MemberAnswer], text: str) -> MemberAnswer:
    found = [one for one in roll if text in (one.person, one.membership)]
    if not found:
        name = normalized_name(text)
        found = [one for one in roll if name in map(normalized_name, (one.name, one.own_name or one.name))]
    if not found:
        raise Refused("member-unknown", f"No member has the exact name, key or membership {text!r}.")
    if len(found) > 1:
        raise Refused("ambiguous", f"Several members are called {text!r}. Pass the candidate's did:key.")
    return found[0]


def _name_candidate(roll: Sequence[MemberAnswer], member: MemberAnswer) -> str:
    """Return a name that voters can tell from the others. A petname is private, so it must not reach the log."""
    name = member.own_name or ""
    others = ["", NO_ONE, *(one.own_name or "" for one in roll if one is not member)]
    is_unclear = normalized_name(name) in map(normalized_name, others)
    return f"{name} ({member.person[-_KEY_ENDING:]})".strip() if is_unclear else name
