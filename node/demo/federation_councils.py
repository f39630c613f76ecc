"""The demonstration's councils: three communes, a coalition of associations, and their parent council."""

import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Final

from node.demo.narration import Narrator
from node.demo.village import Home, Village

COMMUNES: Final = {"Mill": ("Ana", "Ben", "Cleo"), "Barn": ("Dan", "Eva", "Finn"), "Quay": ("Gil", "Hana", "Ivo")}
"""Each commune of the demonstration, with its people.

The second represents it in their parent council, and the third is her substitute.
"""
COALITION: Final = "River Watch"
_WATCHERS: Final = ("Jo", "Kim")
VALLEY: Final = "Valley"
_FEW: Final = ("--reason", "a demonstration")
_SPANS: Final = ("--notice", "0", "--discussion", "0", "--grace", "1s")


@dataclass(slots=True)
class Commonwealth:
    """The councils of the federation demonstration, with methods that found them and play out their decisions."""

    village: Village
    telling: Narrator
    ids: dict[str, str] = field(default_factory=dict)
    """The name of each council -> its id."""
    pace: float = 0.0
    """The seconds that a commune needs for a decision on this computer."""

    def found(self) -> None:
        """Found the communes, and a council of which they are the members, starting with empty data folders."""
        self.telling.chapter("Three communes")
        self.telling.say(
            "Each commune has a small computer in its hall. These computers start, and people create their keys ..."
        )
        self.village.build([*COMMUNES, COALITION])
        people = {**COMMUNES, COALITION: _WATCHERS}
        run_in_parallel(people, lambda name: self._begin(name, people[name]))
        for name, who in COMMUNES.items():
            self.telling.say(f"{', '.join(who[:-1])} and {who[-1]} are the council of {name}.")
        self.telling.say(
            f"{' and '.join(_WATCHERS)} are {COALITION}, a group of associations that look after the river."
        )
        self._federate()

    def hall(self, name: str) -> Home:
        """Return the node (its data folder and process) that all members of the demonstration's council `name` use."""
        return self.village[name]

    def decide(self, name: str, *words: str) -> Any:
        """Let the council `name` decide something: one member runs a command that proposes it, and another agrees.

        Return the decided motion, as `--json` prints it.

        words: the arguments of the command.
        """
        hall, (first, second) = self.hall(name), {**COMMUNES, COALITION: _WATCHERS}[name][:2]
        # The delegate to the valley does not decide in her commune here: the first and the last of its three people do.
        second = COMMUNES[name][2] if name in COMMUNES else second
        motion = hall.moot_as(first, *words, "-c", name)["motion"]
        return hall.moot_as(second, "assent", motion, "-c", name, "--wait")

    def _begin(self, name: str, people: tuple[str, ...]) -> None:
        """Found a council of these people, who share one computer."""
        hall = self.hall(name)
        for person in people:
            hall.moot("key", "new", person)
        first, *others = people
        size = ("--template", "working-group", "--min", str(len(people)), *_FEW)
        self.ids[name] = hall.moot_as(first, "council", "found", "--name", name, *size, *_SPANS)["council"]
        ticket = hall.moot_as(first, "invite", "--uses", str(len(others)))["ticket"]
        inside = [first]
        for person in others:
            hall.moot_as(person, "join", ticket)
            for member in inside[1:]:
                hall.moot_as(member, "admit", person)
            hall.moot_as(first, "admit", person, "--wait")
            inside.append(person)

    def _federate(self) -> None:
        """Let each council decide to join the parent council, and choose its delegate there."""
        self.telling.chapter("A common council")
        mill = self.hall("Mill")
        rules = ("--endorsement", "at_least:2/3", "--endorsement-notice", "0", "--reviewer", self.ids[COALITION])
        words = ("--template", "federation", "--name", VALLEY, "--min", "2", *_FEW, *_SPANS, *rules)
        self.ids[VALLEY] = mill.moot_as("Ana", "council", "found", *words)["council"]
        way = mill.moot_unsigned("seat", "invite", "-c", VALLEY)["way"]
        began = time.time()  # the clock by which ballots end
        run_in_parallel(self.village.homes, lambda name: self.decide(name, "seat", "join", way))
        self.pace = time.time() - began
        run_in_parallel(COMMUNES, self._mandate)
        for name in ("Mill", COALITION, "Barn", "Quay"):
            paper = self.hall(name).moot_unsigned("seat", "apply", "-c", name)["application"]
            mill.moot_as("Ana", "seat", "bring", paper, "-c", VALLEY)
            motion = mill.moot_as("Ana", "seat", "grant", name, "-c", VALLEY)["motion"]
            if name != "Mill":  # which has a say in who comes after it
                mill.moot_as("Ben", "assent", motion, "-c", VALLEY, "--wait")
        mill.moot_as("Ana", "leave", "-c", VALLEY)
        self.village.wait_until_synced(self.ids[VALLEY])
        speakers = ", ".join(f"{people[1]} for {name}" for name, people in COMMUNES.items())
        self.telling.say(
            f"The communes found a common council, the {VALLEY}. Its members are the communes themselves, and each has chosen a delegate: {speakers}."
        )
        self.telling.say(f"What the {VALLEY} adopts only comes into force once two thirds of the communes agree.")
        self.telling.say(
            f"{COALITION} reviews these decisions. It has no vote, but it can ask questions, which must be answered."
        )

    def _mandate(self, name: str) -> None:
        hall, (_, *speakers) = self.hall(name), COMMUNES[name]
        offers = [hall.moot_as(person, "mandate", "stand", "-c", name)["offer"] for person in speakers]
        self.decide(name, "mandate", "give", *offers, "--for", "180d")


def run_in_parallel(names: Iterable[str], act: Callable[[str], object]) -> None:
    """Call `act` with each of these names of councils, all at once in threads, and wait until all have returned."""
    with ThreadPoolExecutor() as pool:
        for done in [pool.submit(partial(act, name)) for name in names]:
            done.result()
