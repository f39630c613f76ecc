"""The law of last answers for motions, texts, requests to join and a federation's questions.

Ben presses on two devices, which go offline and have wrong clocks. A diary records each press, and which earlier ones
its device had received. It shares no code with the fates. The law has two sides:

- If something counts that he did not press last, he is asked or told.
- After a press that knew all earlier ones, that press counts, and he is neither asked again nor warned.

To search: `python -m tests.life.last_assents FIRST_SEED STORIES`.
"""

import pickle
import sys
from collections import Counter
from contextlib import suppress
from functools import cache
from random import Random
from typing import NamedTuple

from folkmoot.views.pending.registry import list_answer_notes
from folkmoot.views.queries.progress import build_progress
from folkmoot_protocol.council.charter import NEWEST_RULES
from tests.life import life_events, motions, parent_council
from tests.life.commune import Actor, Commune, ImpossibleAction

KINDS = ("office", "propose", "invite", "instruct", "endorse")
DEEDS = vars(life_events) | vars(motions) | vars(parent_council)


@cache
def _found_commune(rules: str, is_above: bool) -> bytes:
    return pickle.dumps(Commune.of(5, rules, above=is_above))


class Press(NamedTuple):
    """answer: `yes`, or `no`, which withdraws unless a federation asks. knew: the numbers of earlier presses."""

    answer: str
    operation: bytes
    knew: frozenset[int]


class TwoDevices:
    """One open question in a commune of five, with Ben's devices and the diary of his presses."""

    def __init__(self, kind: str, rules: str = NEWEST_RULES) -> None:
        self.is_above = kind in ("instruct", "endorse")
        self.c = pickle.loads(_found_commune(rules, self.is_above))
        self.me, self.offline, self.diary = self.c.member("Ben"), dict[int, Commune](), list[Press]()
        self.do("Ben", "second_phone")
        self.on = self.do("Ada", "asks" if self.is_above else kind, self.c.member("Cyd"), int(kind == "endorse"))
        self._start = self.c.council.head.number + 1

    def do(self, who: str, deed: str, on: bytes = b"", how: int = 0) -> bytes:
        made = DEEDS[deed](self.c, who, on, how)
        self.c.epoch()
        return made

    def answer(self, who: str, answer: str, c: Commune | None = None) -> None:
        c = c or self.c
        if self.is_above:
            DEEDS["tell"](c, who, self.on, int(answer == "no"))
        else:
            (c.agree if answer == "yes" else c.disagree)(who, self.on)
        self.c.epoch()

    def press(self, device: int, answer: str, wait: int = 1000, error: int = 0) -> None:
        """Let Ben answer after `wait` ms, on a device whose clock is wrong by `error` ms."""
        c = self.offline.get(device, self.c)
        c.world.clock = self.c.world.clock = self.c.world.clock + wait
        person, length, knew = c.people["Ben"].person, len(c.world.said), self._list_received(c)
        c.people["Ben"], c.astray = Actor(person, device), {"Ben": error}
        with suppress(ImpossibleAction):  # A press that signs nothing does not enter the diary.
            self.answer("Ben", answer, c)
        if own := [one.operation.id for one in c.world.said[length:] if one.operation.author == person.device(device)]:
            self.diary.append(Press(answer, own[-1], knew))

    def switch(self, device: int) -> None:
        """Take a device offline, or connect it again."""
        if device in self.offline:
            self.c._merge(self.offline.pop(device))
            self.c.epoch()
        else:
            self.offline[device] = self.c.copy()

    def _list_received(self, c: Commune) -> frozenset[int]:
        return frozenset(number for number, one in enumerate(self.diary) if one.operation in c.council)

    def find_decision(self):
        entries = (entry for link in self.c.council.branch.links[self._start :] for entry in link.effects)
        return next((entry for entry in entries if "assents" in entry), None)

    def list_counting(self) -> set[str]:
        """Return the answers for which the rules count Ben: in the decision, or else in open motions."""
        council, decision = self.c.council, self.find_decision()
        if decision is not None:
            effects = [decision] if self.me in map(council.membership_of, decision["assents"]) else []
        else:
            effects = [
                one.effect.data() for one in council.pending().motions.values() if self.me in council.count(one).yes
            ]
        return {one["split"][0][2] if self.is_above else "yes" for one in effects} or (
            set() if self.is_above else {"no"}
        )

    def check(self) -> str:
        """Check the law, and return what Ben finds: `asked`, `noted`, `told` after a decision, or `clear`."""
        c, received = self.c, self._list_received(self.c)
        progress = build_progress(c.shelf, c.council, self.on, self.me)
        asked = [one.words for one in c.now("Ben") if one.kind.endswith("-again")]
        lines = asked + [one.words for one in list_answer_notes(c.shelf, c.council, self.me)]
        assert not any(one.kind.endswith("-again") for one in c.now("Ada")), "someone else is asked"
        if not received:
            assert (progress.fate, lines) == (None, [])
            return "clear"
        last, counting = self.diary[max(received)], self.list_counting()
        unknown = received.difference(*(self.diary[number].knew for number in received))
        is_clear = {self.diary[number].answer for number in unknown} == {last.answer}
        assert lines in ([], [progress.answer.words]), "Now and progress differ"
        assert progress.answer.asked == bool(asked)
        assert build_progress(c.shelf, c.council, last.operation).fate == progress.fate
        if (decision := self.find_decision()) is not None:
            is_used = self.me in map(c.council.membership_of, decision["assents"])
            assert self.is_above or not asked, "he is asked, but cannot answer"
            if is_used and counting != {last.answer}:
                assert any("decided" in line for line in lines), "an older answer decided, and he is not told"
                assert progress.fate != "counted"
            elif is_clear:
                assert not lines, "he is warned without a reason"
                assert progress.fate == "counted" or not is_used
                assert progress.fate != "counted" or counting == {last.answer}
            return "told" if lines else "clear"
        if is_clear:
            assert (counting, progress.fate, lines) == ({last.answer}, "confirmed", []), (counting, progress, lines)
            return "clear"
        assert (progress.fate, len(lines)) == ("crossed", 1), "his answers crossed, and he is not told"
        dated_last = max((self.diary[number] for number in unknown), key=lambda one: c.council.time_of(one.operation))
        assert asked or counting == {dated_last.answer}, "an answer with an older date counts, and he is not asked"
        return "asked" if asked else "noted"


def play(seed: int) -> Counter[str]:
    """Play a random story, check the law after each step, and count what Ben found."""
    random, found = Random(seed), Counter[str]()
    story = TwoDevices(KINDS[seed % len(KINDS)], random.choice([NEWEST_RULES] * 3 + ["folkmoot/2", "folkmoot/5"]))
    errors, others = (0, random.choice([0, 0, -600_000, 200_000])), ["Ada", "Cyd", "Dov"]
    for _ in range(36):
        step, device, answer = random.random(), random.randrange(2), random.choice(["yes", "no"])
        if step < 0.68:
            story.press(device, answer, random.choice([5000, 300_000]), errors[device])
        elif step < 0.93:
            story.switch(device)
        elif step < 0.96:
            story.do("Eve", "second_phone")  # The first time, an epoch comes between his answers.
        elif others:
            with suppress(ImpossibleAction):
                story.answer(others.pop(), "yes")
        found[story.check()] += 1
        if story.find_decision() is not None:
            break
    for device in list(story.offline):
        story.switch(device)
        found[story.check()] += 1
    if story.find_decision() is None:
        story.press(random.randrange(2), random.choice(["yes", "no"]))
        assert story.check() == "clear", "one more answer did not end the asking"
    return found


if __name__ == "__main__":
    total = Counter[str]()
    for seed in range(int(sys.argv[1]), int(sys.argv[1]) + int(sys.argv[2])):
        try:
            total += play(seed)
        except AssertionError as error:
            total["broken"] += 1
            sys.stdout.write(f"seed {seed}: {error}\n")
    sys.stdout.write(f"{dict(total)}\n")
    sys.exit(bool(total["broken"]))
