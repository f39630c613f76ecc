"""Every screen tells the same outcome: each clause compares what people read with the facts."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from typing import Final, NamedTuple

from tests.life.outcomes import statements
from tests.life.outcomes.facts import Facts
from tests.life.outcomes.screens import Passage
from tests.life.outcomes.statements import ON_AN_ANSWER, list_stages
from tests.life.outcomes.story import FIRST_WORDS, SUGGESTED_WORDS
from tests.life.page_elements import Element

_TELLING_THE_END: Final = ("/decided", "/search", "/question", "/decided/report")
_LISTS: Final = ("/federation", "/federation/delegate", "/decided")


class Fault(NamedTuple):
    clause: str
    screen: str
    detail: str


def find_faults(facts: Facts, passages: Sequence[Passage]) -> list[Fault]:
    faults = [
        Fault(clause, passage.screen, f"{detail}. It reads: {passage.words[:700]}")
        for clause, check in _CLAUSES.items()
        for passage in passages
        for detail in check(facts, passage)
    ]
    return [*faults, *_find_silent_screens(facts, passages), *_find_double_rows(facts, passages)]


def _name_stage(facts: Facts) -> set[str]:
    """Return the present stage, with the word that short rows have for it."""
    return {facts.stage, "not accepted"} if facts.stage in ("rejected", "refused") else {facts.stage}


def _list_true_stages(facts: Facts, passage: Passage) -> set[str]:
    """Return the stages that a passage may state."""
    story = facts.story
    stages = _name_stage(facts)
    if not facts.is_over:
        stages.add("undecided")
    if not story.versions[1:]:
        stages.add("unused suggestion")
    if facts.stage == "vote" or (story.versions and facts.stage in ("rejected", "no quorum")):
        stages.add("delegates")  # After a failed vote, they can still agree to the text.
    if facts.stage == "no quorum":
        stages.add("undecided" if story.versions else "abandoned")  # A text stays open, and a plain vote does not.
    if facts.stage == "communes":
        stages.add("vote")  # The communes are asked in a ballot.
    # A text's page has the result of each ballot on it, and a district's row has its own.
    for count in facts.counts:
        is_named = f"{count.tier.name}: " in passage.words or ON_AN_ANSWER.search(passage.words)
        if count.tier is story.origin or is_named or "question" in passage.screen:
            stages |= count.results
    return stages


def _check_stage(facts: Facts, passage: Passage) -> Iterator[str]:
    for stage in sorted(list_stages(passage.words) - _list_true_stages(facts, passage)):
        yield f"it says '{stage}', but the stage is '{facts.stage}'"


def _check_counts(facts: Facts, passage: Passage) -> Iterator[str]:
    """Check the numbers of councils. Each federation has another size, so `1 of 3` can only be about North."""
    for found in statements.SAID.finditer(passage.words):
        true = {(one.count(found["choice"]), len(one.tier.below)) for one in facts.counts}
        if (int(found["number"]), int(found["whole"])) not in true:
            yield f"'{found[0]}' is none of {sorted(true)}"
    for found in statements.TURNOUT.finditer(passage.words):
        true = {(number, len(one.tier.below)) for one in facts.counts for number in one.turnouts}
        if (int(found["number"]), int(found["whole"])) not in true:
            yield f"'{found[0]}' is none of {sorted(true)}"
    for found in statements.AGREEING.finditer(passage.words):
        if int(found["number"]) != len(facts.list_agreeing()):
            yield f"'{found[0]}', but those of {facts.list_agreeing()} do"


def _check_members(facts: Facts, passage: Passage) -> Iterator[str]:
    story = facts.story
    for found in statements.THEMSELVES.finditer(passage.words):
        tiers = [one for one in story.origin.walk() if len(one.people) == int(found["whole"])]
        if not any(int(found["number"]) <= max(facts.count_members(one, found["choice"])) for one in tiers):
            yield f"'{found[0]}', but fewer pressed that"
    for found in statements.OUR_MEMBERS.finditer(passage.words):
        if int(found["number"]) not in facts.count_members(story.home, found["choice"].lower()):
            yield f"'{found[0]}' is not what Mill's members pressed"


def _list_answers(facts: Facts, name: str) -> set[str]:
    """Return a council's answer in each round, including its delegate's agreement to a text."""
    answers = {one.answers[name] for one in facts.counts if name in one.answers}
    return answers | ({"yes"} if name in facts.list_agreeing() and facts.stage == "delegates" else set())


def _check_who(facts: Facts, passage: Passage) -> Iterator[str]:
    story = facts.story
    for found in statements.COUNCIL_ANSWER.finditer(passage.words):
        name = found["name"]
        was_alone = {name in one.alone for one in facts.counts if name in one.answers}
        if found["choice"].lower() not in _list_answers(facts, name):
            yield f"'{found[0]}', but its answers are {_list_answers(facts, name)}"
        elif found["source"] and ("alone" in found["source"]) not in was_alone:
            yield f"'{found[0]}' mistakes who gave that answer"
    for found in statements.SILENT_COUNCIL.finditer(passage.words):
        rounds = [one for one in facts.counts if found["name"] in (child.name for child in one.tier.below)]
        if all(found["name"] in one.answers for one in rounds):
            yield f"'{found[0]}', but its answer was counted"
    for found in statements.OUR_ANSWER.finditer(passage.words) if passage.screen.startswith("member") else ():
        if found["choice"].lower() not in _list_answers(facts, story.home.name):
            yield f"'{found[0]}', but Mill's answers are {_list_answers(facts, story.home.name)}"
    for found in statements.DELEGATE_VOTE.finditer(passage.words):
        if (found["name"], found["choice"].lower()) not in story.votes.values():
            yield f"'{found[0]}' is no vote that she cast"


def _check_wording(facts: Facts, passage: Passage) -> Iterator[str]:
    """Check that no screen gives the wording that was replaced as the one that is, or may be, decided."""
    is_old = facts.story.versions[1:] and FIRST_WORDS in passage.words and SUGGESTED_WORDS not in passage.words
    if is_old and list_stages(passage.words):
        yield "it has only the wording that was replaced"


def _find_silent_screens(facts: Facts, passages: Sequence[Passage]) -> Iterator[Fault]:
    """Yield the screens that do not tell how the question ended. So no clause passes because words have changed."""
    if not facts.is_over:
        return
    story = facts.story
    screens = [f"member {one}" for one in (*_TELLING_THE_END, "/now", "moot minutes -c Mill")]
    if story.origin.list_acting():
        screens += [f"delegate {one}" for one in _TELLING_THE_END]
    if story.origin is story.district or not story.on_laptop:  # Otherwise her node does not know the id.
        screens += ["member moot show ID", "member moot show ID -c Mill"]
    if facts.stage == "in force":
        screens.append("member /search for a word of the text")
    for screen in screens:
        shown = [one.words for one in passages if one.screen == screen]
        if not any(_name_stage(facts) & list_stages(one) for one in shown):
            yield Fault("told", screen, f"it does not say '{facts.stage}'. It reads: {[one[:400] for one in shown]}")


def _find_double_rows(facts: Facts, passages: Sequence[Passage]) -> Iterator[Fault]:
    """Yield the pages that list the question twice. A page can have both a list of stages and a table of votes."""
    rows = defaultdict[tuple[str, Element, bool], list[str]](list)
    for screen, words, container in passages:
        if screen.endswith(_LISTS) and not ON_AN_ANSWER.search(words):
            is_table = container.closest("table") is not None or container.tag == "table"
            if is_table or list_stages(words):
                rows[screen, container.closest("body"), is_table].append(words)
    # Without the region's log, only the report of the outcome links a vote to the request for consent.
    is_unlinked = facts.story.on_laptop and facts.story.kind == "voted text" and facts.stage == "communes"
    for (screen, *_), listed in rows.items():
        if len(listed) > (2 if is_unlinked and screen.endswith("/delegate") else 1):
            yield Fault("once", screen, f"it has these rows: {listed}")


_CLAUSES: Final[dict[str, Callable[[Facts, Passage], Iterator[str]]]] = {
    "stage": _check_stage,
    "counts": _check_counts,
    "members": _check_members,
    "who": _check_who,
    "wording": _check_wording,
}
