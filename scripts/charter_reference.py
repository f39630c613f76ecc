"""Write docs/reference/charter.md: fill the text in charter_reference.txt with the results of played decisions."""

from collections.abc import Callable, Iterable, Sequence
from functools import cache, partial
from pathlib import Path
from string import Template
from typing import Final

from msgspec import inspect

from folkmoot.client.charters import build_new_charter, choose_template
from folkmoot.engine.councils.founding_rules import VOTE_HOURS, build_usual_charter, create_founding_charter
from folkmoot.engine.councils.minimum_size import MAX_MEMBERS, MAX_MINIMUM_SIZE, MIN_MEMBERS, compute_minimum_size
from folkmoot.engine.councils.voters_decide import OFFERED_FROM, let_voters_decide
from folkmoot.formats.i18n.english import Language
from folkmoot.formats.parsing.answer_days import ANSWER_DAYS
from folkmoot.views.messages.motions.charter_sentences import format_amount, format_share, word_charter
from folkmoot.web.pages.found_parent_council import ENDORSEMENT_THRESHOLD, NewParentCouncil
from folkmoot_protocol.council.charter import (
    MATTERS,
    NEWEST_RULES,
    TELLER_PROFILES,
    TIERS_NOTICE,
    Charter,
    Size,
    Threshold,
    parse_charter,
)
from folkmoot_protocol.council.teller_tasks.accepting_endorsements import GATHERING_TIME
from folkmoot_protocol.council.voting.overtime import compute_overtime
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_SECONDS
from scripts.links import ROOT
from tests.support.councils import played_decisions as play
from tests.support.councils.real_charters import Street

__all__ = ["CHARTER", "charter_reference", "example_table"]

CHARTER: Final = ROOT / "docs" / "reference" / "charter.md"
_ENGLISH: Final = Language()
_MILL: Final = 30
_SIZES: Final = (3, 4, 7, 12, _MILL)
_SIZE_HEADINGS: Final = [f"of {size}" for size in _SIZES]
_USUAL: Final = build_new_charter("commune", "Mill", "", {"size": {"min": 1, "reason": "an example"}})
_LOWERED: Final = parse_charter(let_voters_decide(_USUAL.data()))
_ENDORSEMENT: Final = {"threshold": ENDORSEMENT_THRESHOLD, "notice": NewParentCouncil("Valley").days * DAY_SECONDS}
_FEDERATION: Final = build_new_charter("federation", "Valley", "", {"endorsement": _ENDORSEMENT})
_DECISIONS: Final = {
    "adopt": ("pass a proposal", "adoption"),
    "erase": ("delete what someone else wrote", "erasure"),
    "admit": ("admit someone", "admission"),
    "rekey": ("give a member new keys", "rekey"),
    "tellers": ("choose counting computers", "tellers"),
    "remove": ("remove a member", "removal"),
    "charter": ("change the rules", "charter"),
    "join": ("join a federation", "charter"),
}
"""The kind of an effect -> its label, and the key of its threshold."""
_LABELS: Final = {kind: label for kind, (label, _) in _DECISIONS.items()} | {
    "office": "fill a role",
    "shares": "change the shares",
    "form": "form a committee",
    "reform": "change a committee",
    "overrule": "overturn a committee's decision",
    "dissolve": "end a committee",
}
_PROFILES: Final = {"3-absence": "3, any two (`--may-be-off 1`)", "3-liar": "3, all needed"}
_OPTIONS: Final = {
    **{f"thresholds.{matter}": f"--threshold {matter}=SHARE" for matter in MATTERS},
    **{f"ballots.{name}": f"--{name}" for name in ("quorum", "supporters", "openers")},
    **{f"durations.{name}": f"--{name}" for name in ("notice", "discussion", "extension", "extensions", "grace")},
    "durations.motion_epochs": "--motion-epochs",
    "endorsement.threshold": "--endorsement",
    "endorsement.notice": "--endorsement-notice",
    "check.council": "--reviewer",
    "check.questions": "--review-questions",
    "check.stay": "--review-time",
    "mandates.term": "--mandate-term",
    "mandates.terms": "--mandate-terms",
    "mandates.petition": "--petition",
    "mandates.notice": "--recall-notice",
    "rules.folkmoot/secret/1": "--secret-votes",
    "rules": "--rules",
    "visibility": "--visibility",
}
_UNLISTED: Final = ("name", "purpose", "template", "size.", "tellers")
"""The fields that are no rules, or that have a section of their own."""


def _format_table(headings: Sequence[object], rows: Iterable[Sequence[object]]) -> str:
    def format_row(cells: Sequence[object]) -> str:
        return f"| {' | '.join('not possible' if cell is None else str(cell) for cell in cells)} |"

    return "\n".join([format_row(headings), "|---" * len(headings) + "|", *map(format_row, rows)])


def _format_threshold(share: Threshold) -> str:
    return format_share([share.sort, share.a, share.b], _ENGLISH)


def _format_time(seconds: int) -> str:
    return format_amount(seconds, "time", _ENGLISH)


@cache
def _count_assents(kind: str, size: int, away: int) -> int:
    return int(play.count_assents(_USUAL, kind, size, away))


@cache
def _count_votes(kind: str, size: int, *, is_lowered: bool) -> int:
    charter = _LOWERED if is_lowered else _USUAL
    share = charter.ballots.quorum if kind == "adopt" else charter.thresholds[_DECISIONS[kind][1]]
    return int(play.count_yes_votes(charter, kind, size, share.needed(size)))


def _describe_motions() -> dict[str, object]:
    away = (0, 3, 6, 12)
    by_size = [
        (label, _format_threshold(_USUAL.thresholds[matter]), *(_count_assents(kind, size, 0) for size in _SIZES))
        for kind, (label, matter) in _DECISIONS.items()
    ]
    by_absence = [
        (_DECISIONS[kind][0], *(_count_assents(kind, _MILL, number) for number in away))
        for kind in ("adopt", "admit", "remove", "charter")
    ]
    return {
        "motions": _format_table(["to", "share", *_SIZE_HEADINGS], by_size),
        "away": _format_table(["to", *(f"{number or 'no one'} away" for number in away)], by_absence),
        "mill_adopt": _count_assents("adopt", _MILL, 0),
        "mill_remove": _count_assents("remove", _MILL, 0),
        "mill_blocking": _MILL + 1 - _count_assents("charter", _MILL, 0),
    }


def _describe_ballots() -> dict[str, object]:
    def tabulate(*kinds: str, is_lowered: bool) -> str:
        labels = {"adopt": "voters, for the quorum"} | {kind: f"yes votes to {_DECISIONS[kind][0]}" for kind in kinds}
        sizes = (OFFERED_FROM, _MILL) if is_lowered else _SIZES
        rows = [(labels[kind], *(_count_votes(kind, n, is_lowered=is_lowered) for n in sizes)) for kind in labels]
        return _format_table(["it takes", *(f"of {size}" for size in sizes)], rows)

    joining = [
        (more, 20 + more, play.count_yes_votes(_USUAL, "remove", 20, guess=14, joining=more)) for more in (0, 2, 8)
    ]
    return {
        "quorum": _format_threshold(_USUAL.ballots.quorum),
        "ballots": tabulate("admit", "remove", "charter", is_lowered=False),
        "joining": _format_table(["people who join", "members at the end", "yes votes needed"], joining),
        "voters_decide": tabulate("remove", "charter", is_lowered=True),
        "offered_from": OFFERED_FROM,
        "low_quorum": _format_threshold(_LOWERED.ballots.quorum),
        "low_removal": _format_threshold(_LOWERED.thresholds["removal"]),
        "low_notice": _format_time(_LOWERED.durations.notice),
    }


def _count_fewest(
    size: int, is_enough: Callable[[Street, int], bool], guess: int, prepare: play.Preparation | None = None
) -> int:
    """Return the smallest number of members that is enough, trying each in a new council of this size."""
    return int(
        play.find_fewest(size, lambda count: is_enough(play.found_street(_USUAL, size, 0, prepare), count), guess)
    )


def _describe_elections() -> dict[str, object]:
    sizes, quorum = (4, 7), _USUAL.ballots.quorum.needed
    alone, against = (partial(play.is_elected, others=others) for others in ("silent", "rivals"))
    needs = [
        ("voters, for an election's quorum", *(_count_fewest(n, alone, quorum(n)) for n in sizes)),
        ("ticks to be elected, if all others say no", *(_count_fewest(n, against, n // 2 + 1) for n in sizes)),
        ("candidates, to fill a role by lot", *(_count_fewest(n, play.is_filled_by_lot, n // 2 + 1) for n in sizes)),
        ("requests, to cancel a vote", *(_count_fewest(n, play.is_cancelled, n // 2 + 1) for n in sizes)),
    ]
    two_seats = partial(against, seats=2, rule="approval/1")
    seats = [
        ("a vacant role", _count_fewest(8, two_seats, 2)),
        ("a role that one person has now", _count_fewest(8, two_seats, 4, play.fill_board)),
        ("the treasurer's role", _count_fewest(8, partial(two_seats, office="Treasurer"), 4)),
    ]
    return {
        "elections": _format_table(["it takes", *(f"of {size}" for size in sizes)], needs),
        "seats": _format_table(["two seats in", "supporters that a winner needs"], seats),
    }


def _describe_committees() -> dict[str, object]:
    kinds = ("form", "reform", "overrule", "dissolve")
    rows = [(_LABELS[kind], f"{_count_assents(kind, 7, 0)} of the council's 7") for kind in kinds]
    voters = _count_fewest(7, lambda street, yes: play.passes_committee(street, 4, ["yes"] * yes), 2)
    rows.append(("reach the quorum in a committee's vote", f"{voters} of the committee's 4"))
    return {"committees": _format_table(["to", "it takes"], rows)}


def _describe_shares() -> dict[str, object]:
    others, holdings = 6, (4, 6)
    owners = [partial(play.give_shares, shares=held) for held in holdings]
    counts = {
        _LABELS[kind]: [play.count_assents(_USUAL, kind, others + 1, prepare=owner) for owner in owners]
        for kind in ("adopt", "tellers", "admit", "rekey", "remove", "charter", "shares", "join")
    }
    counts["give a member new keys, by a vote"] = [
        play.count_yes_votes(_USUAL, "rekey", others + 1, 4, prepare=owner) for owner in owners
    ]
    # Ana agrees last, so a higher count means that it took her too.
    rows = [(label, *(n if n and n <= others else None for n in needed)) for label, needed in counts.items()]
    return {"shares": _format_table(["to", *(f"Ana has {n} of {n + others} shares" for n in holdings)], rows)}


def _describe_classes() -> dict[str, object]:
    size, users = 9, 6
    divide = partial(play.divide_into_classes, users=users)
    counts = {
        _LABELS[kind]: (
            play.count_assents(_USUAL, kind, size, prepare=divide),
            play.count_yes_votes(_USUAL, kind, size, users + 1, prepare=divide),
        )
        for kind in ("adopt", "charter", "office", "remove", "join")
    }
    rows = [(label, *(n and max(0, n - users) for n in needed)) for label, needed in counts.items()]
    return {"classes": _format_table(["to", "workers in a motion", "workers in a vote"], rows)}


def _describe_federations() -> dict[str, object]:
    names, people = ("Mill", "Barn", "Quay"), (_MILL, 12, 8)
    valley = play.found_valley(people)
    unequal = [
        (
            " and ".join(names[place] for place in places),
            f"{len(places)} of {len(names)}",
            f"{sum(people[place] for place in places)} of {sum(people)}",
            "passes" if play.is_text_approved(valley, places) else "fails",
        )
        for places in ((0, 1), (0, 2), (1, 2), (0,))
    ]
    equal = [(communes, *play.count_approvals(communes)) for communes in (2, 3, 4, 5, 7)]
    assert _FEDERATION.endorsement is not None
    return {
        "delegates_share": _format_threshold(_FEDERATION.thresholds["adoption"]),
        "endorsement": _format_threshold(_FEDERATION.endorsement.threshold),
        "federation": _format_table(["communes", "approvals for a text", "approvals to suspend a commune"], equal),
        "unequal": _format_table(["who says yes", "communes", "people", "the text"], unequal),
    }


def _describe_tellers() -> dict[str, object]:
    signing, extensions = [], []
    for name, profile in TELLER_PROFILES.items():
        label, needed = _PROFILES.get(name, name), play.count_signing_tellers(name)
        signing.append((label, needed, profile.n - needed, profile.f))
        if name not in ("7", "10"):  # They take long to play, and only differ from four in their numbers.
            times, is_counted = play.miss_every_deadline(name)
            extensions.append((label, times, "is counted" if is_counted else "ends without a result"))
    replacing = ("signatures", *(play.count_replacing_members(_USUAL, size, size // 3) for size in _SIZES))
    return {
        "replacement": _format_table(["it takes", *_SIZE_HEADINGS], [replacing]),
        "tellers": _format_table(["counting computers", "have to sign", "may be off", "may be dishonest"], signing),
        "extensions": _format_table(["counting computers", "extensions", "then the vote"], extensions),
        "extension": _format_time(_USUAL.durations.extension),
        "overtime": _format_time(compute_overtime(_USUAL, at_assembly=False) // 1000),
        "room_overtime": _format_time(compute_overtime(_USUAL, at_assembly=True) // 1000),
        "most_extensions": _USUAL.durations.extensions,
    }


def _find_largest_size() -> int | None:
    size = inspect.type_info(Size)
    assert isinstance(size, inspect.StructType)
    return next(one.type.le for one in size.fields if one.name == "max" and isinstance(one.type, inspect.IntType))


def _describe_sizes() -> dict[str, object]:
    first = create_founding_charter("Mill", "an example")
    later = parse_charter(build_usual_charter(first))
    sizes = {name: build_new_charter(name, "Mill", "", {}).size for name in ("working-group", "commune", "federation")}
    named, pair = sizes[choose_template(2)[0]], choose_template(2)[1]
    rows = [
        ("in your server's setup, or with `--people`", "see below", MAX_MEMBERS),
        ("at a host", first.size.min, f"{first.size.max} on the first day, then {later.size.max}"),
        (f"with 2 to {named.max} names after `moot council found`", f"{named.min}, or {pair} for two names", named.max),
        *((f"with `--template {name}`", size.min, size.max) for name, size in sizes.items()),
    ]
    expected = (3, 6, 7, 10, 12, 13, 50)
    return {
        "sizes": _format_table(["if it was founded", "members needed to decide", "most members"], rows),
        "minimum": _format_table(["expected", *expected], [("needed", *map(compute_minimum_size, expected))]),
        "largest": _find_largest_size(),
        "least_minimum": MIN_MEMBERS,
        "most_minimum": MAX_MINIMUM_SIZE,
        "first_hours": VOTE_HOURS,
        "first_storage": format_amount(first.limits.storage, "bytes", _ENGLISH),
        "later_storage": format_amount(later.limits.storage, "bytes", _ENGLISH),
    }


def _tabulate_rules(charter: Charter, base: Charter | None = None) -> str:
    """List a charter's rules in the words of the pages, without those that `base` has too."""
    known = word_charter(base, _ENGLISH).values() if base else ()
    notes = {
        "durations.extensions": " With one counting computer, it is [only once](#how-often-a-vote-is-extended), and 0 also switches off [overtime](#overtime)."
    }
    rows = [
        (sentence + notes.get(field, ""), f"`{_OPTIONS[field]}`" if field in _OPTIONS else "only on the pages")
        for (field, _), sentence in word_charter(charter, _ENGLISH, lambda _: "NAME").items()
        if sentence not in known and not field.startswith(_UNLISTED)
    ]
    return _format_table(["rule", "option"], rows)


def _describe_defaults() -> dict[str, object]:
    parts = {"mandates": {}, "endorsement": {}, "check": {"council": format_operation_id(bytes(32))}}
    assert _FEDERATION.endorsement is not None
    deadlines = [
        ("the discussion of a proposal before a vote on it", f"at least {_format_time(_USUAL.durations.discussion)}"),
        ("a vote", f"at least {_format_time(_USUAL.durations.notice)}"),
        ("a vote, if those who vote decide", f"at least {_format_time(_LOWERED.durations.notice)}"),
        ("a motion", f"until it passes, or {_USUAL.durations.motion_epochs} other decisions have been made"),
        ("a vote among a federation's delegates", f"at least {_format_time(_FEDERATION.durations.notice)}"),
        ("the same, if a member is a federation itself", f"at least {_format_time(TIERS_NOTICE)}"),
        ("the communes' time to answer a federation", _format_time(_FEDERATION.endorsement.notice)),
        *((f"the same, as suggested for {n} tiers", f"{days} days") for n, days in enumerate(ANSWER_DAYS[1:], 3)),
        ("a question that needs a majority of all of a commune's members", _format_time(GATHERING_TIME // 1000)),
    ]
    return {
        "notice": _format_time(_USUAL.durations.notice),
        "deadlines": _format_table(["what", "lasts"], deadlines),
        "defaults": _tabulate_rules(_USUAL),
        "federation_defaults": _tabulate_rules(_FEDERATION, _USUAL),
        "optional_defaults": _tabulate_rules(build_new_charter("commune", "Mill", "", parts), _USUAL),
        "rules": NEWEST_RULES,
    }


def charter_reference() -> str:
    """Return the page "Majorities and limits"."""
    values = _describe_motions() | _describe_ballots() | _describe_federations() | _describe_tellers()
    values |= _describe_elections() | _describe_committees() | _describe_shares() | _describe_classes()
    text = Path(__file__).with_suffix(".txt").read_text("utf-8")
    return Template(text).substitute(values | _describe_sizes() | _describe_defaults())


def example_table() -> dict[str, list[int]]:
    """Map kinds of effects to Mill's numbers in docs/how-it-works.md: a motion, one with six away, and a ballot."""
    return {
        kind: [*(_count_assents(kind, _MILL, away) for away in (0, 6)), _count_votes(kind, _MILL, is_lowered=False)]
        for kind in ("adopt", "admit", "remove", "charter")
    }
