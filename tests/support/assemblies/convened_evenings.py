"""Play a general assembly under the newest rules, which call it with `assembly.convene`.

The words are those of `tests/support/assemblies/assembly_evenings.py`, and these:

    -21 18:00 Ana calls board=election,2,Ana,Ben     two seats of the office Treasurer, in place of Ana and Ben
    -21 18:00 Ana calls discharge=ordinary!Ana,Ben   Ana and Ben are barred. The majority `nine` needs 9 of 10, and
                                                     `stakes` more than half of the shares that vote yes or no
    0 20:05 Ana opens board 5 Dov/Eve/nobody         for the free seats, or with `seats=3`; `after=accounts` makes it a
                                                     second call after that item; `as=1` names a text's first version
    0 20:06 Ben votes board Dov+Eve                  ticks these names; `nobody` ticks none, and Dov>Eve ranks them
    -22 10:00 council appoints Ana Ben               as treasurers, by a motion
    -2 10:00 Dov asks rules 60                       opens an ordinary vote of 60 minutes on the text, called `rules?`
    0 20:00 council pauses epochs | resumes epochs   in between, the tellers count votes but make no epoch
"""

from collections.abc import Iterable
from typing import Any, Final

from folkmoot_protocol.council.assembly.elections import ELECTION_RULE, build_election_choice, build_election_terms
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.council import Council
from tests.support.assemblies.assembly_evenings import (
    DAY,
    MIDNIGHT,
    MINUTE,
    RULES,
    SHARED_RULES,
    AssemblyEvening,
    Event,
    describe_result,
)

__all__ = ["OFFICE", "ConvenedEvening"]

OFFICE: Final = "Treasurer"
_NINE_TENTHS: Final = ["nine", {"base": "decided", "threshold": ["at_least", 9, 10]}]
_STAKES: Final = ["stakes", {"base": "decided", "threshold": ["more_than", 1, 2], "of": "shares"}]


class _PausedEpochs:
    """A teller's tasks for epochs, which do nothing while the story pauses them."""

    def __init__(self, tasks: Any, evening: "ConvenedEvening") -> None:
        self._tasks, self._evening, self.wake = tasks, evening, None

    def deed(self, now: int) -> Any:
        self._tasks.wake = None
        action = None if self._evening.is_paused else self._tasks.deed(now)
        self.wake = self._tasks.wake
        return action


class ConvenedEvening(AssemblyEvening):
    """A simulated general assembly under the newest rules.

    lazy: whether the tellers make no epoch between the call and the second day after the assembly, unless a chair
        waits for one to open a further round.
    """

    version, call_kind = NEWEST_RULES, "assembly.convene"

    def __init__(self, events: Iterable[str], *arguments: Any, lazy: bool = False, **rules: Any) -> None:
        self.lazy, self.is_paused = lazy, False
        majorities = (
            [*SHARED_RULES["majorities"], _STAKES] if "shares" in rules else [_NINE_TENTHS, *RULES["majorities"]]
        )
        super().__init__(events, *arguments, **{"majorities": majorities, **rules})

    def wait_until(self, time: int) -> None:
        if self.lazy and time > MIDNIGHT + 2 * DAY:
            super().wait_until(MIDNIGHT + 2 * DAY)
            self.lazy = self.is_paused = False
        super().wait_until(time)

    def _poll(self, name: str) -> bool:
        duty = getattr(self[name].duty, "duty", self[name].duty)
        if duty is not None and not isinstance(duty._epochs, _PausedEpochs):
            duty._epochs = _PausedEpochs(duty._epochs, self)
        return super()._poll(name)

    def _pauses(self, event: Event, who: str, epochs: str) -> None:
        self.is_paused = True

    def _resumes(self, event: Event, who: str, epochs: str) -> None:
        self.is_paused = False
        self.run(10)

    def _appoints(self, event: Event, who: str, *names: str) -> None:
        effect = {"kind": "office", "office": OFFICE, "members": [self.member[name] for name in names]}
        self.agree("street", self.present(), effect)
        self.run(10)

    def _asks(self, event: Event, who: str, text: str, minutes: str) -> None:
        first, last = self.texts[text][0], self.texts[text][-1]
        body = {"epoch": self.get_epoch(who), "title": 0, "deadline": event.clock + int(minutes) * MINUTE}
        body |= {
            "question": {"rule": "majority-simple/1"},
            "effect": {"kind": "adopt", "proposal": first, "version": last},
        }
        self.votes[f"{text}?"] = [self.sign(event, who, "ballot.open", body, last, texts=("Shall we?",))]

    def _votes(self, event: Event, who: str, item: str, choice: str, *owner: str) -> None:
        if item.endswith("?"):
            self.cast("street", self.people[who], self.votes[item][-1], choice)
        else:
            super()._votes(event, who, item, choice, *owner)

    def _calls(self, event: Event, who: str, *items: str) -> None:
        super()._calls(event, who, *items)
        self.agenda[:] = [(name, how.partition("!")[0].partition(",")[0]) for name, how in self.agenda]
        self.is_paused = self.is_paused or self.lazy

    def build_item(self, how: str) -> Any:
        """Return the item of an `assembly.convene` for the words after `=`."""
        how, _, barred = how.partition("!")
        if how.startswith("election"):
            seats, *ends = how.split(",")[1:] or ["1"]
            item = {"how": ELECTION_RULE, "office": OFFICE, "seats": int(seats), "ends": [*map(self.member.get, ends)]}
        else:
            item = dict(zip(("how", "version", "office", "open"), super().build_item(how), strict=True))
        item["barred"] = [self.member[name] for name in barred.split(",") if name]
        return {name: value for name, value in item.items() if value}

    def _opens(self, event: Event, who: str, name: str, minutes: str, *more: str) -> None:
        if self.lazy and name in self.votes:
            self._resumes(event, who, "epochs")
            self.is_paused = True
        super()._opens(event, who, name, minutes, *more)

    def prepare_opening(
        self, now: int, name: str, minutes: str, *more: str, who: str = ""
    ) -> tuple[dict[str, Any], list[bytes]]:
        body, needs = super().prepare_opening(now, name, minutes, *more, who=who)
        settings = dict(word.split("=") for word in more if "=" in word)
        if body.get("effect", {}).get("kind") == "elect":
            progress = self.council.ballot_box.assemblies.get_progress(
                self.council.assemblies[body["call"]], body["item"]
            )
            *names, nobody = body["question"]["options"]
            seats = int(settings.get("seats", progress.free_seats))
            body |= build_election_terms(OFFICE, [(name, self.member[name]) for name in names], seats, nobody)
        if "as" in settings:
            versions = next(versions for versions in self.texts.values() if versions[0] == body["effect"]["proposal"])
            body["effect"]["version"] = versions[int(settings["as"]) - 1]
            needs.append(body["effect"]["version"])
        if "after" in settings:
            body["again"] = next(iter(self.council.ballot_box.ballots[self.votes[settings["after"]][0]].certificates))
            needs.append(body["again"])
        return body, needs

    def read_choice(self, ballot: ItemBallot, choice: str) -> Any:
        """Return the choice for the words of a vote. In an election, these are the ticked names."""
        if not ballot.agenda_item.seats or choice == "abstain" or ">" in choice:
            return super().read_choice(ballot, choice)
        *names, _ = ballot.body.question.options
        return build_election_choice(len(names), [names.index(name) for name in choice.split("+") if name in names])

    def describe_all(self, name: str, council: Council | None = None) -> str:
        """Return what became of each vote on an item, who holds `OFFICE`, or which version of a text is in force."""
        council = self.council if council is None else council
        if name == OFFICE:
            holders = council.head.offices.get(OFFICE, ())
            return " ".join(sorted(who for who, member in self.member.items() if member in holders)) or "nobody"
        if name in self.texts:
            adopted = council.adopted(self.texts[name][0])
            return "not in force" if adopted is None else f"version {self.texts[name].index(adopted.version) + 1}"
        return " / ".join(describe_result(council, ballot) for ballot in self.votes[name])
