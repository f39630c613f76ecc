"""The quick answer to what a suggestion would do equals that of merging the whole text."""

from collections import Counter
from random import Random

import pytest

from folkmoot.formats.texts.changes import list_changes
from folkmoot.formats.texts.merge import is_contained, merge_changes
from folkmoot.formats.texts.outcomes import OutcomeFinder

SUBJECTS = ("plots", "water", "tools", "guests", "money")
RULES = [
    [f"The {subject} in the {side} are checked every week." for side in ("north", "south")] for subject in SUBJECTS
]


def edit(rng: Random) -> str:
    rules = [list(paragraph) for paragraph in RULES]
    for _ in range(rng.randint(1, 2)):
        index, sentence, chance = rng.randrange(len(rules)), rng.randrange(2), rng.random()
        if chance < 0.8:
            rules[index][sentence] = rules[index][sentence].replace("week", rng.choice(["month", "year"]))
        elif chance < 0.9:
            del rules[index]
        else:
            rules.insert(index, [f"Bells ring at {rng.randrange(1000)}.", "Hens sleep."])
    return "\n\n".join(map(" ".join, rules))


@pytest.mark.slow
def test_outcomes_agree_with_the_merge() -> None:
    rng, seen, base = Random(1), Counter(), "\n\n".join(map(" ".join, RULES))
    for _ in range(400):
        text, changed = edit(rng), edit(rng)
        outcome = OutcomeFinder(base, text).find(changed, list_changes(base, changed))
        assert outcome.is_contained == is_contained(base, text, changed), (text, changed)
        draft = merge_changes(text, [(base, changed)])
        assert outcome.has_conflict <= bool(draft.questions), (text, changed)
        if not draft.questions:
            assert {index for change in list_changes(text, draft.text) for index in change.old} <= outcome.places
        seen[outcome.is_contained, outcome.has_conflict] += 1
    assert len(seen) == 3
