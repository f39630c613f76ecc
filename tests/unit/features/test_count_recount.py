"""A law: a recount of what `moot ballot votes` saved agrees with the vote, or the file is said to lack something."""

import random
import shlex
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.serialization.votes_export import format_votes
from folkmoot.errors import Refused
from folkmoot.features.count.counting import count_file
from folkmoot.features.count.recount_command import describe_recount
from folkmoot.formats.file_formats.elections import read_election
from folkmoot_protocol.counting.elections import ApprovalElection, BudgetElection, RankedElection, ScoreElection
from folkmoot_protocol.counting.rules import COUNTING_RULES, CountingRule
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, tally_votes
from tests.support.harness.repetitions import repetitions

PLAIN = ["Oak", "Elm", "Lime", "Ash", "Müller, Ida", "Yew"]
AWKWARD = ["Project", "Name", "Votes", "Abstain", "1", "2", "First choice", "Hall [east]", "Total", "Why?", "+5%"]
SHARES = [["at_least", 3, 4], ["more_than", 1, 2], ["at_least", 1, 3]]
VOTED_RULES = [rule for rule in COUNTING_RULES.values() if rule.takes is not Pool]
WORDS = {"status_quo": "changes nothing", "threshold": "majority needed", "costs": "costs", "budget": "budget"}
"""What the warning has to name, for each setting that a file has no place for."""


def draw_question(rng: random.Random, rule: CountingRule, names: list[str]) -> BallotQuestion:
    options = [] if rule.answers else rng.sample(names, rng.randint(2, 5))
    values = {
        "quorum": rng.choice(SHARES),
        "threshold": rng.choice(SHARES),
        "base": rng.choice(["decided", "cast", "roll"]),
        "block": rng.choice(["stops", "refers", "disagrees"]),
        "block_threshold": rng.choice(SHARES),
        "status_quo": rng.randrange(2),
    }
    names = sorted(rule.settings - {"decider", "all_ties"})
    settings = {name: values[name] for name in names if name in rule.required or rng.random() < 0.4}
    if "block_threshold" in settings:
        settings["block"] = "share"
    if options and "threshold" in settings:
        settings["status_quo"] = values["status_quo"]
    if rule.takes is ScoreElection:
        settings["best"] = rng.choice([1, 3, 5, 10])
    if rule.takes is BudgetElection:
        settings |= {"costs": [rng.randint(1, 9) * 100 for _ in options], "budget": 1000}
    has_seats = bool(options) and rule.takes is not BudgetElection and rule.name != "irv/1"
    return BallotQuestion(rule.name, options, rng.randint(1, 2) if has_seats else 1, settings)


def draw_choice(rng: random.Random, rule: CountingRule, question: BallotQuestion, *, is_typed: bool) -> Any:
    """Draw a vote, which may be blank. is_typed: whether a ranking has a last place, as commands and pages add it."""
    everyone = range(len(question.options))
    named = rng.sample(everyone, rng.randint(0, len(everyone)))
    if rule.answers:
        return rng.choice(rule.answers)
    if rule.takes is ApprovalElection:
        return sorted(named)
    if rule.takes is ScoreElection:
        return [rng.randint(0, question.settings["best"]) if option in named else None for option in everyone]
    if rule.takes is BudgetElection:
        return [[option, rng.randint(1, 3) if "points" in rule.name else 1] for option in sorted(named)]
    assert rule.takes is RankedElection
    rest = [option for option in everyone if option not in named]
    has_last = is_typed and named and rest and rule.name.startswith("schulze-")
    return [[option] for option in named] + ([rest] if has_last else [])


def recount(command: str) -> tuple[list[int], Any]:
    """Follow a printed command. Return the winners and the number of ballots."""
    _, _, file, *words = shlex.split(command)
    options: dict[str, Any] = dict(zip(words[::2], words[1::2], strict=True))
    seats = int(options["--seats"]) if "--seats" in options else None
    election = read_election(Path(file), ballots=options.get("--ballots"))
    counted = count_file(election, COUNTING_RULES[options["--rule"]], seats=seats)
    return list(counted.result.elected), counted.total_weight


def check_vote(rng: random.Random, rule: CountingRule, folder: Path) -> None:
    is_plain = rng.random() < 0.6
    question = draw_question(rng, rule, PLAIN if is_plain else PLAIN + AWKWARD)
    choices = [
        draw_choice(rng, rule, question, is_typed=is_plain) for _ in range(rng.randint(12 if is_plain else 1, 20))
    ]
    result = tally_votes(question, [(1, choice) for choice in choices], 25, 25, rng.randbytes(32))
    assert isinstance(result, dict), result
    lacking = [words for name, words in WORDS.items() if name in question.settings]
    lacking += ["how many could vote"] * bool(rule.answers) + ["lots"] * (result["ties"] is not None)
    for suffix in (".csv", ".abif", ".blt"):
        if (suffix != ".csv" and rule.answers) or (suffix == ".blt" and rule.takes is not RankedElection):
            continue
        file = folder / f"our votes{suffix}"
        file.write_bytes(format_votes(suffix, "Which?", question, choices).encode())
        said = describe_recount(str(file), question, result, len(choices), False)
        story = (question, choices, suffix, said)
        if said.startswith("To count them again: "):
            assert recount(said.partition(": ")[2]) == (result["elected"], len(choices)), story
        else:
            assert "lacks" in said, story
            assert lacking or not is_plain, story  # An ordinary vote needs no excuse.
        assert all(words in said for words in lacking), story
        if suffix != ".csv":  # Whoever gets only the file is told too.
            notes = " ".join(read_election(file).notes)
            assert all(words in notes for words in lacking if words != "lots"), story


@pytest.mark.parametrize("seed", repetitions(range(20), quick=1, long=0))
def test_a_recount_agrees_with_the_vote_or_the_file_is_said_to_lack_something(seed: int, tmp_path: Path) -> None:
    for rule in VOTED_RULES:
        rng = random.Random(f"{seed} {rule.name}")
        for _ in range(4 if rule.takes is BudgetElection else 15):
            check_vote(rng, rule, tmp_path)


def test_a_vote_by_classes_is_not_recounted() -> None:
    question = BallotQuestion("approval/1", ["Oak", "Elm"])
    assert "lacks the voters' classes" in describe_recount("votes.csv", question, {"ties": None}, 1, True)


@pytest.mark.parametrize(
    ("text", "rule", "said"),
    [
        ("Now?\nyes\nno\nyes\n", "majority-simple/1", "moot certificate get"),
        ("Oak,Elm,Ash\n1,2,3\n3,1,2\n", "score/1", "add --ballots grades"),
        ("Oak,Elm\n1,\n1,1\n", "equal-shares-cost/1", "no costs and no budget"),
    ],
)
def test_a_count_of_a_saved_table_names_what_it_needs(text: str, rule: str, said: str, tmp_path: Path) -> None:
    file = tmp_path / "votes.csv"
    file.write_text(text)
    with pytest.raises(Refused, match=said):
        count_file(read_election(file), COUNTING_RULES[rule])
