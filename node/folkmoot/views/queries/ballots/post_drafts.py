"""Plan the question and the mark of an election to a post, for pages, commands and programs."""

from collections import Counter
from typing import Final, NamedTuple

from folkmoot.engine.councils.passed_questions import can_count
from folkmoot.engine.councils.post_elections import list_post_elections
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE, Language
from folkmoot.formats.parsing.ballot_question import parse_question
from folkmoot.formats.parsing.elections import NO_ONE, NONE_OF_THEM
from folkmoot.formats.parsing.office_elections import build_ranked_question, build_ticked_question
from folkmoot.formats.parsing.post_candidates import has_post_candidate, parse_post_candidate
from folkmoot.formats.parsing.post_marks import (
    MAX_NAME_LENGTH,
    PostCandidate,
    PostElection,
    encode_post_mark,
    format_candidate,
    has_repeated_candidate,
)
from folkmoot.formats.texts.invisible import is_invisible
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames, normalize_appearance, short_council
from folkmoot.views.queries.councils import list_members
from folkmoot.views.schemas.ballot_drafts import BallotAsked
from folkmoot_protocol.council.assembly.elections import ELECTION_RULE
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_MAX_CANDIDATES: Final = 99
"""A ballot has at most 100 options, and the last one stands for no one."""


class PostDraft(NamedTuple):
    """The question of a `ballot.open` that fills a post, and its only part."""

    question: BallotQuestion
    mark: bytes


def list_post_names(service: CouncilSource, council: Council) -> list[str]:
    """List a council's posts once each, as their first elections spell them. Void elections are left out."""
    elections = sorted(list_post_elections(service, council), key=lambda one: (one[0].epoch, one[0].id))
    posts: dict[str, str] = {}
    for ballot, election in elections:
        if can_count(council, ballot):
            posts.setdefault(normalized_name(election.post), election.post)
    return list(posts.values())


def plan_post_election(
    service: CouncilSource, council: Council, typed: PostElection, seats: int, language: Language, *, is_ranked: bool
) -> PostDraft:
    """Plan an election with names as they were typed. Raise `Refused`, in `language`, if it is not a valid one."""
    post = _tidy_name(typed.post, language)
    existing = (one for one in list_post_names(service, council) if normalized_name(one) == normalized_name(post))
    candidates = tuple(PostCandidate(_tidy_name(one.name, language), one.commune) for one in typed.candidates)
    election = PostElection(next(existing, post), candidates)
    labels = _label_communes(service, council)
    if any(one.commune not in labels for one in candidates):
        raise Refused("member-unknown", language.gettext("Each candidate has to be from one of our communes."))
    if has_repeated_candidate(election):
        message = language.gettext(
            "A candidate is listed twice. If two people in one commune have the same name, add something to tell them apart."
        )
        raise Refused("ballot-election", message)
    if len(candidates) > _MAX_CANDIDATES:
        message = language.gettext("An election can have at most %(number)s candidates.", number=_MAX_CANDIDATES)
        raise Refused("ballot-election", message)
    if not 1 <= seats <= len(candidates):
        message = language.gettext("Enter how many are elected: at least 1, and no more than there are candidates.")
        raise Refused("ballot-election", message)
    options = [format_candidate(one.name, labels[one.commune]) for one in candidates]
    build = build_ranked_question if is_ranked else build_ticked_question
    return PostDraft(build(options, seats, len(council.head.members)), encode_post_mark(election))


def find_asked_post(
    service: CouncilSource, council: Council, asked: BallotAsked, question: BallotQuestion | None
) -> PostDraft | None:
    """Plan the election that a request asks for, or return None unless it has `elect` and names people of communes.

    question: the one in the request's `terms`, which replaces its options and its rule.
    """
    if asked.elect is None or not council.head.seats:
        return None
    members = list_members(service, council)
    options = list(asked.options if question is None else question.options)
    if not has_post_candidate(options, (name for one in members for name in (one.name, one.own_name or ""))):
        return None
    seats = asked.seats if question is None else question.seats
    if question is None and (asked.rule is not None or asked.settings):
        settings = [f"{name}={value}" for name, value in asked.settings.items()]
        question = parse_question(asked.rule, options, seats, settings, len(members), for_command=False)
    is_ranked = question is not None and options[-1] != NO_ONE
    if question is not None:
        options = _list_candidate_options(question)
    names = PeopleNames(service, council)
    labels = _label_communes(service, council)
    communes = {
        id: (labels[id], names.council(id), names.own_name(seat) or "") for id, seat in _map_seats(council).items()
    }
    typed = PostElection(asked.elect, tuple(parse_post_candidate(one, communes) for one in options))
    return plan_post_election(service, council, typed, seats, TERMINAL_LANGUAGE, is_ranked=is_ranked)


def _list_candidate_options(question: BallotQuestion) -> list[str]:
    """Return a typed question's options without the one for no one. Raise `Refused` for another way of counting."""
    last = len(question.options) - 1
    if question.rule == ELECTION_RULE and not question.settings:
        return list(question.options)
    has_no_one = question.options[last] in (NO_ONE, NONE_OF_THEM) and question.settings == {"status_quo": last}
    if question.rule == ELECTION_RULE and has_no_one:
        return list(question.options[:last])
    raise Refused(
        "ballot-election",
        "For a post, voters tick or rank the candidates. Leave out the settings, and give no rule or schulze-winning.",
    )


def _tidy_name(typed: str, language: Language) -> str:
    name = normalize("NFC", collapse_spaces(typed))
    if not normalized_name(name) or is_invisible(name) or len(name) > MAX_NAME_LENGTH:
        message = language.gettext(
            "The post and each candidate need a name of at most %(number)s characters.", number=MAX_NAME_LENGTH
        )
        raise Refused("ballot-election", message)
    return name


def _map_seats(council: Council) -> dict[bytes, bytes]:
    return {link.council: seat for seat, link in council.head.seats.items()}


def _label_communes(service: CouncilSource, council: Council) -> dict[bytes, str]:
    """Map each commune to a name that voters can tell from the others. A petname must not reach the log."""
    names = PeopleNames(service, council)
    own = {id: names.own_name(seat) or "" for id, seat in _map_seats(council).items()}
    counts = Counter(map(normalize_appearance, ["", *own.values()]))
    return {
        id: name if counts[normalize_appearance(name)] == 1 else f"{name} ({short_council(id)})".strip()
        for id, name in own.items()
    }
