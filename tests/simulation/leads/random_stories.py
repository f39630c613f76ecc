"""Draw the setting and the steps of a story from a seed."""

from random import Random

from tests.support.federations.lead_questions import LISTS, WORDS
from tests.support.federations.leads import LEAD_RULES

from .answer_stories import Setting
from .laws import list_valid_choices
from .lying_teller import LIES


def draw_story(seed):
    """Return the arguments of `check_story`."""
    dice = Random(seed)
    return _draw_setting(dice), lambda story: _RandomSteps(story, dice).play()


def _draw_setting(dice):
    size = dice.choice([dice.randint(3, 12), dice.randint(8, 20), dice.randint(8, 30)])
    tiers = dice.choice([1, 1, 2])
    above = tuple(dice.choices(["folkmoot/7", "folkmoot/8", LEAD_RULES], [1, 3, 12], k=tiers))
    is_approval = dice.random() < 0.4
    if is_approval:
        (subject,) = dice.choices(["text", "charter", "erase", "resume"], [8, 1, 1, 1])
        histories = ["", "", "", ""]
        if subject == "text":  # Nothing else waits on once it was refused.
            histories.append("refused")
        if tiers == 1:
            histories.append("raced")
        history = dice.choice(histories)
    else:
        (subject,) = dice.choices(["text", "charter", "trees"], [5, 1, 3])
        history = ""
    return Setting(
        size=size,
        version="folkmoot/8" if dice.random() < 0.04 else LEAD_RULES,
        tellers=4 if dice.random() < 0.2 else 1,
        needs_two_thirds=dice.random() < 0.2,
        quorum=dice.choice([2, 5]),
        fewest_members=size if dice.random() < 0.1 else 3,
        above=above,
        is_approval=is_approval,
        subject=subject,
        history=history,
    )


class _RandomSteps:
    """Only the `keen` members answer. All of them lean towards the same choices."""

    def __init__(self, story, dice):
        self.story = story
        self.dice = dice
        size = story.setting.size
        self.keen = dice.sample(range(size), max(2, round(size * dice.choice([0.4, 0.45, 0.5, 0.5, 0.8]))))
        # In a vote on lists, the third choice does not fit the question.
        self.choices = (LISTS[0], LISTS[2], "yes") if story.setting.subject == "trees" else WORDS
        self.leaning = [dice.random() ** 2, dice.random() ** 2, dice.random() ** 2 / 2]
        self.yes_share = 0.0

    def play(self):
        story = self.story
        dice = self.dice
        steps = [self.answer, self.answer_twice, self.vote, self.withdraw, self.change_commune, story.question.report]
        for step in dice.choices(
            steps, [12, 1, 5, 1, 1, 1], k=dice.randint(2 * len(self.keen), 8 + 4 * len(self.keen))
        ):
            step()
            if story.setting.tellers > 1 and dice.random() < 0.3:
                story.lie(dice.choice(LIES), dice.choice(self.choices))
            elif story.setting.tellers == 1 and dice.random() < 0.5:
                story.sign_epoch()
        if story.ballot is not None:
            story.end_ballot()
        return dice.choice([None, *list_valid_choices(story.setting)])

    def answer(self):
        dice = self.dice
        name = dice.choice(self.keen)
        self.story.answer(
            name,
            dice.choices(self.choices, self.leaning)[0],
            device=dice.randrange(2) if name in self.story.with_two_devices else 0,
            why=f"Reason {name}" if dice.random() < 0.15 else "",
            offline_since=dice.choice(self.story.past) if dice.random() < 0.25 else None,
        )

    def answer_twice(self):
        if names := [name for name in self.keen if name in self.story.with_two_devices]:
            self.story.answer_twice(self.dice.choice(names), self.dice.choices(self.choices, k=2))

    def withdraw(self):
        if names := [name for name in self.keen if self.story.meant.given[name]]:
            self.story.withdraw(self.dice.choice(names))

    def change_commune(self):
        story = self.story
        if story.ballot is not None:
            return
        name = self.dice.choice(sorted(story.people))
        (change,) = self.dice.choices(["joins", "away", "leaves", "classes"], [2, 4, 3, 1])
        is_complete = story.people.keys() == set(range(story.setting.size))
        if change == "joins":
            self.keen.append(story.admit())
        elif change == "away":
            story.go_or_return(name)
        elif change == "leaves" and name not in (0, story.setting.size - 1) and len(self.keen) > 2:
            story.leave(name)
            self.keen = [other for other in self.keen if other != name]
        elif change == "classes" and is_complete and story.is_by_heads and story.setting.size > 5:
            story.divide(self.dice.choice(["each", "shares"]))
        self.answer()

    def vote(self):
        story = self.story
        dice = self.dice
        if story.ballot is None:
            if dice.random() < 0.25:
                self.yes_share = dice.random()
                story.open_ballot(dice.choice(self.choices[:2]), is_secret=dice.random() < 0.4)
            return
        waiting = sorted(story.people.keys() - story.votes.keys())
        for name in dice.sample(waiting, min(len(waiting), dice.randint(1, 6))):
            story.vote([name], "yes" if dice.random() < self.yes_share else "no")
        if dice.random() < 0.3:
            story.end_ballot()
