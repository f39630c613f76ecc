"""Say what the opener of a ballot chose that voters would not assume, such as weights or a higher threshold."""

from collections.abc import Iterable, Iterator
from fractions import Fraction

from folkmoot.engine.councils.post_elections import read_post_election
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.elections import is_election
from folkmoot.formats.parsing.opened_ballots import (
    elects_people,
    has_chosen_weights,
    list_candidates,
    list_no_one_options,
)
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.count_rounds import describe_needed_majority, describe_needed_turnout, format_share
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.motions.charter_sentences import word_rule
from folkmoot.views.messages.people import PeopleNames, normalize_appearance
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.counting.elections import BudgetElection, ScoreElection
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_HALF = ("more_than", 1, 2)


def describe_people_choices(names: PeopleNames, ballot: Ballot) -> list[str]:
    """Say which post a ballot fills, how classes count, and whom the opener gave a weight, put into a quota, or listed
    under a misleading label.
    """
    if ballot.endorsing:
        return []
    question = build_shown_question(names, ballot)
    election = None if ballot.is_recorded else read_post_election(names.service, ballot)
    return [
        *([describe_post_election(election.post, names.language)] if election else ()),
        *_describe_labels(names, ballot, question),
        *_describe_classes(names, ballot),
        *(_describe_weights(names, ballot) if has_chosen_weights(ballot.body) else ()),
        *(_describe_quotas(question, names.language) if ballot.drawn else ()),
    ]


def describe_post_election(post: str, language: Language) -> str:
    """Say what an election to a post decides. Once its result is final, `describe_post_result` takes over."""
    return language.gettext(
        "This is an election of people to the post “%(post)s”. The winners replace everyone who holds it. If most voters reject every candidate, it becomes empty.",
        post=post,
    )


def describe_counting_choices(names: PeopleNames, ballot: Ballot) -> list[str]:
    """Say how the count differs from a simple majority with one winner. Empty where the opener has no choice."""
    if ballot.endorsing or ballot.assembly is not None:
        return []
    question = build_shown_question(names, ballot)
    if not question.options:
        return list(_describe_majority(question, names.language))
    return [] if is_election(question) else list(_describe_winning(ballot, question, names.language))


def _describe_labels(names: PeopleNames, ballot: Ballot, question: BallotQuestion) -> Iterator[str]:
    language = names.language
    candidates = list_candidates(ballot.body)
    bearers: dict[str, set[bytes]] = {}
    for id, member in ballot.whole.items() if candidates else ():
        bearers.setdefault(normalize_appearance(names.own_name(id) or ""), set()).update((id, member.person))
    for candidate, label, name in zip(candidates, ballot.body.question.options, question.options, strict=False):
        # Labels can be nicknames, so only the name of another member is worth a warning.
        if label != name and candidate not in bearers.get(normalize_appearance(label), {candidate}):
            yield language.gettext(
                "Whoever started this vote listed “%(name)s” as “%(label)s”. Proofs and older programs show that wrong name.",
                name=name,
                label=collapse_spaces(label),
            )
        elif candidate is None and not name.startswith(language.gettext("None of them")):
            yield language.gettext("“%(option)s” elects no one.", option=name)


def _join_members(names: PeopleNames, members: Iterable[bytes]) -> str:
    return names.language.format_list(sorted((names.person(member).name for member in members), key=str.casefold))


def _describe_classes(names: PeopleNames, ballot: Ballot) -> Iterator[str]:
    if ballot.body.classes is not None and ballot.each:
        groups = [f"{name} ({_join_members(names, members)})" for name, members in ballot.division.items() if members]
        yield names.language.gettext(
            "Whoever started this vote chose groups that each have to agree: %(groups)s.",
            groups=names.language.join_parts(groups),
        )
    elif ballot.each:
        yield names.language.gettext(
            "This also needs a majority in each class: %(classes)s.",
            classes=names.language.format_list([name for name, members in ballot.division.items() if members]),
        )
    elif ballot.classes is not None and ballot.classes.by == "shares" and ballot.weights:
        for group in ballot.classes.of:
            if group.share and (members := ballot.division.get(group.name)):
                part = word_rule(("ballots.classes.of.*.share", group.name), group.share, names.language)
                weight = names.language.gettext(
                    "Each of its votes counts as %(weight)s.", weight=ballot.weights[min(members)]
                )
                yield f"{part} {weight}"


def _describe_weights(names: PeopleNames, ballot: Ballot) -> Iterator[str]:
    language = names.language
    by_weight: dict[Fraction, list[bytes]] = {}
    for member, weight in ballot.weights.items():
        by_weight.setdefault(weight, []).append(member)
    weights = [f"{_join_members(names, by_weight[weight])} × {weight}" for weight in sorted(by_weight, reverse=True)]
    yield language.gettext(
        "Whoever started this vote gave these votes a weight: %(weights)s.", weights=language.join_parts(weights)
    )
    yield language.gettext("The result only counts if it is the same with one vote each.")


def _describe_quotas(question: BallotQuestion, language: Language) -> Iterator[str]:
    classes = question.settings.get("classes", ())
    for quota, part, whole in question.settings.get("shares", ()):
        people = [name for name, own in zip(question.options, classes, strict=False) if own == quota]
        if part == 0 and people:
            yield language.gettext("Left out of the draw: %(people)s.", people=language.format_list(people))
        elif 0 < part < whole:
            yield language.gettext(
                "A share of %(share)s of the places is drawn among: %(people)s.",
                share=Fraction(part, whole),
                people=language.format_list(people),
            )


def _describe_majority(question: BallotQuestion, language: Language) -> Iterator[str]:
    settings = question.settings
    base = settings.get("base", {"majority-absolute/1": "roll", "consent/1": "consent"}.get(question.rule, "decided"))
    comparison, part, whole = settings.get("threshold", _HALF)
    if (comparison, part, whole) != _HALF or base in ("cast", "roll"):
        yield describe_needed_majority(base, Fraction(part, whole), comparison == "more_than", language)
    if "quorum" in settings:
        comparison, part, whole = settings["quorum"]
        yield describe_needed_turnout(Fraction(part, whole), comparison == "more_than", language)
    if "block_threshold" in settings:
        share = format_share(Fraction(*settings["block_threshold"][1:]), language)
        yield language.gettext("It is stopped if %(share)s of those who vote cannot live with it.", share=share)


def _describe_winning(ballot: Ballot, question: BallotQuestion, language: Language) -> Iterator[str]:
    candidates = list_candidates(ballot.body)
    status_quo = question.settings.get("status_quo")
    takes = COUNTING_RULES[question.rule].takes
    # Grades with a place for every option are an assessment, which chooses nothing.
    has_winners = elects_people(ballot.body) or question.seats < len(question.options) or takes is not ScoreElection
    if question.seats > 1 and has_winners and takes is not BudgetElection:
        yield language.gettext("Number of winners: %(number)s.", number=min(question.seats, len(question.options)))
    if status_quo is not None:
        comparison, part, whole = question.settings.get("threshold", _HALF)
        values = {"option": question.options[status_quo], "share": format_share(Fraction(part, whole), language)}
        if comparison != "more_than":
            yield language.gettext(
                "“%(option)s” wins unless at least %(share)s prefer one other answer to it.", **values
            )
        elif status_quo in list_no_one_options(ballot.body):
            yield language.gettext(
                "No one is elected unless more than %(share)s prefer the same candidate to “%(option)s”.", **values
            )
        else:
            yield language.gettext(
                "“%(option)s” wins unless more than %(share)s prefer one other answer to it.", **values
            )
    if ballot.charter.behaviour.one_door and ballot.body.question.seats > 1:
        return  # `list_ballot_needs` states the share of the votes that a winner needs.
    if candidates and not ballot.drawn and (status_quo is None or candidates[status_quo] is not None):
        yield language.gettext("In this vote, a candidate can win although most voters reject them.")
