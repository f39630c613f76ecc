"""The story of the demonstration: one commune proposes something, and it binds all once enough of them endorse it."""

import math
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, Final

from msgspec.structs import replace

from node.client.reader import Reader
from node.errors import Refused
from node.runtime.demo.deadlines import Deadline, MissedDeadline, keep_deadline
from node.runtime.demo.federation_councils import COALITION, COMMUNES, VALLEY, DemoFederation, run_in_parallel
from node.runtime.demo.narration import Narrator
from node.runtime.demo.village import DemoNetwork
from node.views.schemas import CouncilAnswer
from node.views.schemas.asked import AskedItem
from node.views.schemas.ballots import BallotAnswer
from node.views.schemas.endorsements import EndorsementAnswer
from node.views.schemas.mandates import StandAnswer
from node.views.schemas.seats import SeatsAnswer
from protocol.codec import encode
from protocol.council.voting.certificate import read_certificate

TITLE: Final = "A ferry for the valley"
_TEXT: Final = "One boat, three landings, free for all who live here."
_QUESTION: Final = "Who pays for the boat in a dry summer?"
_ANSWER: Final = "The three communes, by their number of people."
_ARGUMENT: Final = "Our landing floods every spring."
_HERONS: Final = "It wakes the herons."
_BALLOT_SECONDS: Final = 4
"""The time that a ballot needs on any computer, because nodes take turns to carry decisions to a common council."""
_SKIPPING_SECONDS: Final = 5
"""The time that tellers lose when the one whose turn it is has been switched off."""
_COUNTING_SECONDS: Final = 120
"""How long to wait for a result after the deadline. Tellers that have lost contact wait a minute before they count."""
_MAX_STRETCH: Final = 8


def play_ferry_story(village: DemoNetwork, tell: Callable[[str], None]) -> dict[str, Any]:
    """Play the demonstration in which communes decide to have a ferry, and return what `FerryStory.play` returns.

    After a missed deadline, say so, and start again with twice the time. Raise `Refused` if that keeps happening.

    village: has no nodes yet.
    tell: called with each line of the story.
    """
    telling = Narrator(tell)
    stretch = 1
    while True:
        try:
            return FerryStory(village, telling, stretch).play()
        except MissedDeadline as missed:
            if stretch >= _MAX_STRETCH:
                raise Refused(
                    "demo-time",
                    f"The councils keep missing their deadlines. {missed} Try again when this computer is less busy.",
                ) from missed
        # Asking the same councils again would tell another story: a recall and a certified result cannot be undone.
        telling.say(
            "The councils have missed the deadline, probably because this computer is busy. The story starts again, with more time to vote."
        )
        village.clear()
        stretch *= 2


@dataclass(slots=True)
class FerryStory:
    """Plays and narrates the story of the ferry once. `facts` collects its results.

    stretch: the factor by which its ballots last longer than usual.
    """

    village: DemoNetwork
    telling: Narrator
    stretch: int
    facts: dict[str, Any] = field(default_factory=dict)
    councils: DemoFederation = field(init=False)
    proposal: str = ""
    ballot: str = ""

    def __post_init__(self) -> None:
        self.councils = DemoFederation(self.village, self.telling)

    @property
    def valley(self) -> str:
        """The id of the common council."""
        return self.councils.ids[VALLEY]

    def play(self) -> dict[str, Any]:
        """Play the demonstration, from empty data folders to a decision that is in force.

        Return its results as plain data; `_collect_results` describes the keys. Raise `MissedDeadline` if a
        ballot ends too soon for the story.
        """
        self.councils.found()
        self._propose()
        self._vote()
        self._check_delegates()
        self._endorse()
        self._trace()
        self._forge()
        return self._collect_results()

    def _propose(self) -> None:
        self.telling.chapter("A proposal from one commune")
        mill = self.village["Mill"]
        cleo = mill.open_person("Cleo").at("Mill")
        draft = cleo.propose(TITLE, _TEXT)
        cleo.propose_up(draft)
        self.telling.say(f"At home in Mill, Cleo proposes to the {VALLEY}: '{TITLE}. {_TEXT}'")
        self.proposal = self.facts["proposal"] = mill.open_person("Ben").at(VALLEY).propose_up(draft)
        self._argue()

    def _argue(self) -> None:
        """Let a member of Quay pass an argument on, and wait until Barn can read it."""
        barn = self.village["Barn"]
        self.village.wait_until_synced(self.valley)
        self.telling.say(f"Ben, the delegate of Mill, takes her text up to the {VALLEY}, word for word.")
        self.village["Quay"].moot_as("Gil", "comment", self.proposal, "--text", _ARGUMENT, "--pass", "-c", "Quay")
        self.telling.say(f"Gil is no delegate. He comments at home in Quay, and chooses to tell the {VALLEY} too.")
        reader = self._read("Barn", "Barn")
        path = f"/asked/{self.proposal}"
        self.village.wait_until(barn, self.valley, lambda: bool(reader.get(path, AskedItem).arguments))
        self.telling.say("His argument travels without his name. The members of Barn read:")
        self.telling.show(barn.moot_text("show", self.proposal, "-c", "Barn"))

    def _read(self, node: str, council: str = VALLEY) -> Reader:
        """Return a reader of the council with this name, on one of the nodes."""
        return Reader(self.councils.ids[council], self.village[node].folder)

    def _compute_duration(self, extra: int = 0) -> int:
        """Return the seconds for a ballot that needs `extra` seconds more than others. A slow computer gets longer."""
        return math.ceil(self.stretch * (_BALLOT_SECONDS + extra + self.councils.pace))

    def _wait_until_open(self, ballot: str, deadline: Deadline) -> None:
        """Wait until every node knows that the tellers have accepted a ballot, which Mill's node has opened."""
        mill = self._read("Mill")
        path = f"/ballots/{ballot}"
        deadline.wait_until(self.village["Mill"], self.valley, lambda: mill.get(path, BallotAnswer).state == "open")
        self.village.wait_until_synced(self.valley)
        deadline.check()

    def _wait_until_counted(self, node: str, ballot: str, deadline: Deadline) -> BallotAnswer:
        """Return a ballot once a node has its final result. Raise `TimeoutError` if the tellers extend it instead."""
        reader = self._read(node)
        path = f"/ballots/{ballot}"

        def has_ended() -> bool:
            answer = reader.get(path, BallotAnswer)
            return answer.is_final or answer.missed is not None

        self.village.wait_until(self.village[node], self.valley, has_ended, deadline.remaining + _COUNTING_SECONDS)
        if not (answer := reader.get(path, BallotAnswer)).is_final:
            raise TimeoutError("Too few computers answered at the end of the vote.")
        return answer

    def _vote(self) -> None:
        ben = self.village["Mill"].open_person("Ben").at(VALLEY)
        seconds = self._compute_duration(_SKIPPING_SECONDS)
        with keep_deadline(seconds) as deadline:
            self.ballot = ben.open_ballot("Shall we have a ferry?", lasts=f"{seconds}s", adopts=self.proposal)
            self._wait_until_open(self.ballot, deadline)
            self.telling.say(f"Ben opens a vote in the {VALLEY}. It lasts {seconds} seconds.")
            self.telling.chapter("The communes tell their delegates how to vote")
            self._instruct(deadline)
            vote = self._replace_delegate(deadline)
            answer = self._wait_until_counted("Barn", self.ballot, deadline)
            self._read("Barn").wait_for(vote)  # Only the count shows that the last vote reached the tellers in time.
        assert answer.result is not None
        self.telling.say(
            f"The vote has ended, with {answer.result.figures}. The other three computers have counted it, and signed its certificate."
        )
        self.facts["ballot"] = {
            "ballot": self.ballot,
            "words": answer.words,
            "voted": answer.voted,
            "result": answer.result.figures,
            "signatures": len(answer.result.signatures),
            "tellers": len(answer.tellers),
        }

    def _instruct(self, deadline: Deadline) -> None:
        """Let Mill and Quay decide their votes, switch Mill's computer off, and let Quay's delegate disobey."""
        choices = {"Mill": "yes", "Quay": "no"}
        run_in_parallel(
            choices, lambda name: self.councils.decide(name, lambda member: member.instruct(self.ballot, choices[name]))
        )
        deadline.check()
        self.telling.say("Mill decides to vote yes, and Quay decides to vote no. Barn lets its delegate Eva choose.")
        barn = self._read("Barn")
        path = f"/ballots/{self.ballot}"
        deadline.wait_until(
            self.village["Barn"], self.valley, lambda: barn.get(path, BallotAnswer).voted == len(choices)
        )
        self.village.wait_until_synced(self.valley)
        self.village["Mill"].stop()
        self.telling.say(
            f"Mill's yes has arrived. Now its computer, on which the {VALLEY} was founded, is switched off."
        )
        # The library refuses a vote against an instruction, whereas the command only warns.
        self.village["Quay"].moot_as("Hana", "ballot", "cast", self.ballot, "yes", "-c", VALLEY)
        self.telling.say(
            "Hana, the delegate of Quay, votes yes anyway. This has no effect: what Quay decided is its vote."
        )

    def _replace_delegate(self, deadline: Deadline) -> str:
        """Let Barn recall its delegate after she has voted. Return the id of her substitute's vote."""
        barn = self.village["Barn"]
        eva = barn.open_person("Eva")
        eva.at(VALLEY).vote(self.ballot, "no")
        self.councils.decide("Barn", lambda member: member.recall(eva, self.valley, reason="She did not ask us."))
        deadline.wait_until(barn, self.valley, lambda: self._is_delegate("Barn", "Finn"))
        self.telling.say(
            "Eva votes no without asking anyone in Barn. Barn recalls her at once. Her vote no longer counts, and Finn takes over."
        )
        vote = barn.open_person("Finn").at(VALLEY).vote(self.ballot, "yes")
        self.telling.say("Finn votes yes.")
        return vote

    def _is_delegate(self, commune: str, person: str) -> bool:
        seats = self._read(commune).get("/seats", SeatsAnswer).seats
        return any(seat.council == self.councils.ids[commune] and seat.delegates[:1] == [person] for seat in seats)

    def _check_delegates(self) -> None:
        """Switch Mill's computer on again, and let each commune look at how its delegate voted."""
        self.village["Mill"].start()
        self.village["Mill"].wait_until_ready()
        self.village.wait_until_synced(self.valley)
        self.telling.say("Mill's computer is switched on again, and catches up.")
        seats = {name: self._read(name, name).get("/stands", list[StandAnswer])[0].seat for name in COMMUNES}
        for name, seat in seats.items():
            self.telling.say(f"{name} checks how its delegate voted: {'; '.join(seat.words)}.")
        self.facts["seats"] = [
            {"council": name, "told": seat.told, "said": seat.said, "vote": seat.vote, "verdict": seat.verdict}
            for name, seat in seats.items()
        ]

    def _endorse(self) -> None:
        self.telling.chapter("The communes have the last word")
        mill = self.village["Mill"]
        seconds = self._compute_duration()
        ben = mill.open_person("Ben").at(VALLEY)
        with keep_deadline(seconds) as deadline:
            ballot = ben.ask_councils(self.proposal, lasts=f"{seconds}s")
            self._wait_until_open(ballot, deadline)
            self.telling.say(
                f"The {VALLEY} has adopted the ferry, but this is not in force yet. First, each commune decides whether it agrees. They have {seconds} seconds."
            )
            answers = self._hear_councils(deadline)
            self._answer_question()
            self._wait_until_counted("Mill", ballot, deadline)
            self.village.wait_until_synced(self.valley)
            for name, motion in answers.items():
                self._read(name, name).wait_for(motion)  # Only the count shows that it reached the tellers in time.
        self.village.wait_until(mill, self.valley, lambda: self._fetch_endorsement("Mill").state == "in force")
        self.village.wait_until_synced(self.valley)
        self.telling.say("The time is over. Everyone can now see the result:")
        self.telling.show(self.village["Quay"].moot_text("endorse", "show", TITLE, "-c", VALLEY))

    def _hear_councils(self, deadline: Deadline) -> dict[str, str]:
        """Let the coalition ask its question, and the communes answer. Return the id of each commune's motion."""
        question = self.village[COALITION].moot_as("Jo", "review", "ask", TITLE, _QUESTION, "-c", COALITION)
        self.councils.agree(COALITION, question["motion"])
        deadline.check()  # Otherwise the library would wait patiently for a question that is no longer asked.
        motions = run_in_parallel(COMMUNES, self._decide_answer)
        deadline.wait_until(self.village["Mill"], self.valley, self._has_open_question)
        self.telling.say(f"{COALITION} asks: '{_QUESTION}' The decision cannot come into force until this is answered.")
        self.telling.say(f"Mill and Barn agree. Quay does not: '{_HERONS}'")
        return motions

    def _decide_answer(self, commune: str) -> str:
        if commune == "Quay":
            return self.councils.decide(commune, lambda member: member.endorse(self.proposal, "no", why=_HERONS))
        return self.councils.decide(commune, lambda member: member.endorse(self.proposal, "yes"))

    def _fetch_endorsement(self, node: str) -> EndorsementAnswer:
        return self._read(node).get(f"/endorsements/{self.proposal}", EndorsementAnswer)

    def _has_open_question(self) -> bool:
        """Return whether the reviewing council waits for an answer to its question about the parent's text."""
        review = self._fetch_endorsement("Mill").review
        return review is not None and any(question.state == "open" for question in review.questions)

    def _answer_question(self) -> None:
        """Let two delegates answer the coalition, and wait until that is decided. This has no deadline."""
        motion = self.village["Mill"].moot_as("Ben", "review", "answer", _QUESTION, _ANSWER, "-c", VALLEY)["motion"]
        self.village.wait_until_synced(self.valley, ["Mill", "Barn"])
        self.village["Barn"].open_person("Finn").at(VALLEY).assent(motion)
        self.village.wait_until(self.village["Mill"], self.valley, lambda: not self._has_open_question())
        self.telling.say(f"Ben and Finn answer for the {VALLEY}: '{_ANSWER}'")

    def _trace(self) -> None:
        """Let Cleo check the trace that leads from the decision to the vote that she signed."""
        self.telling.chapter("Can we trust this result?")
        mill = self.village["Mill"]
        file = self.village.folder / "ferry.trace"
        trace = mill.moot_unsigned("--as", "Cleo", "trace", self.ballot, "--file", str(file), "--force")
        self.facts["trace"] = {"steps": len(trace["steps"]), "bytes": trace["bytes"], "mine": trace["mine"]}
        seal = self._read("Mill").get(f"/ballots/{self.ballot}", BallotAnswer).seal
        self.telling.say(
            f"Cleo saves the path from the {VALLEY}'s vote to her own signature in a file, and checks it with the {VALLEY}'s seal:"
        )
        self.telling.show(mill.moot_text("verify", str(file), "--seal", seal))

    def _forge(self) -> None:
        """Let someone reverse the result in its certificate, and Barn's computer refuse that."""
        signed = self.facts["ballot"]
        self.telling.say(
            f"So {signed['signatures']} of the {VALLEY}'s {signed['tellers']} computers have counted {signed['result']}, and signed that. No one can change this alone."
        )
        certificate = read_certificate(self._read("Quay").certificate(self.ballot))
        file = self.village.folder / "forged"
        record = certificate.fields()
        forged = {**record, "result": {**record["result"], "elected": []}}
        file.write_bytes(replace(certificate, record=encode(forged)).encode())
        self.telling.say("Someone changes the result in the vote's certificate to 'rejected'. Barn checks that file:")
        self.telling.show(self.village["Barn"].moot_refused("verify", str(file)))

    def _fetch_synced_councils(self) -> dict[str, CouncilAnswer]:
        """Return each node's view of the parent council, from a moment in which no operation is on its way."""
        while True:
            digest = self.village.wait_until_synced(self.valley)
            councils = {name: home.council(self.valley) for name, home in self.village.homes.items()}
            if all(council.state_digest == digest for council in councils.values()):
                return councils

    def _collect_results(self) -> dict[str, Any]:
        """Return the demonstration's results as plain data, with everything in `facts`.

        `nodes` has each node's view of the parent council, once all have the same state. `decided` is true if the text
        is in force on each. `endorsed` and `refused` name the councils that said yes and no,
        and `seconds` is the time taken.
        """
        endorsements = {name: self._fetch_endorsement(name) for name in self.village.homes}
        nodes = []
        for name, council in self._fetch_synced_councils().items():
            nodes.append(
                {
                    "name": name,
                    "council": self.valley,
                    "operations": council.operations,
                    "state_digest": council.state_digest,
                    "state": endorsements[name].state,
                }
            )
        councils = endorsements["Mill"].councils
        return {
            "nodes": nodes,
            "decided": all(node["state"] == "in force" for node in nodes),
            "seconds": round(self.telling.seconds, 1),
            "endorsed": [row.name for row in councils if row.state == "yes"],
            "refused": [row.name for row in councils if row.state == "no"],
            **self.facts,
        }
