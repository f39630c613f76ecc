"""The story of the demonstration: one commune proposes something, and it binds all once enough of them endorse it."""

import math
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any, Final, TypeAlias

from msgspec.structs import replace

from folkmoot.client.program import Program
from folkmoot.client.reader import Reader
from folkmoot.client.voting import read_answer
from folkmoot.client.waiting import retry
from folkmoot.errors import Refused
from folkmoot.runtime.demo.deadlines import Deadline, MissedDeadline, keep_deadline
from folkmoot.runtime.demo.federation_councils import COALITION, COMMUNES, VALLEY, DemoFederation, run_in_parallel
from folkmoot.runtime.demo.narration import Narrator
from folkmoot.runtime.demo.village import DemoNetwork
from folkmoot.views.schemas import CouncilAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot.views.schemas.mandates import StandAnswer
from folkmoot.views.schemas.seats import SeatsAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.certificate import read_certificate
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.light_client.trace import read_trace, verify_trace

TITLE: Final = "A ferry for the valley"
_TEXT: Final = "One boat, three landings, free for all who live here."
_QUESTION: Final = "Who pays for the boat in a dry summer?"
_ANSWER: Final = "The three communes, by their number of people."
_HERONS: Final = "It wakes the herons."
_BALLOT_SECONDS: Final = 3
"""The time that a ballot needs on any computer, because tellers pause to collect votes and decisions."""
_VOTE_WORK: Final = 0.5
"""The further time for the delegates' vote, as a share of the time that founding the councils took."""
_ENDORSEMENT_WORK: Final = 0.2
"""The same for the communes' answers."""
_COUNTING_SECONDS: Final = 120
"""How long to wait for a result after the deadline. Tellers that have lost contact wait a minute before they count."""
_MAX_STRETCH: Final = 32

Verifier: TypeAlias = Callable[[Path, Path], str]
"""Takes a data folder and a file. Returns the short verdict of `moot verify` there, or raises its `Refused`."""


def play_ferry_story(village: DemoNetwork, tell: Callable[[str], None], verify: Verifier) -> dict[str, Any]:
    """Play the demonstration in which communes decide to have a ferry, and return what `FerryStory.play` returns.

    After a missed deadline, say so, and start again with twice the time. Raise `Refused` if that keeps happening.

    village: has no nodes yet.
    tell: called with each line of the story.
    """
    telling = Narrator(tell)
    stretch = 1
    while True:
        try:
            return FerryStory(village, telling, verify, stretch).play()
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
    verify: Verifier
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
        self._restart_mill()
        self._record_seats()
        self._endorse()
        self.telling.chapter("Can we trust this result?")
        self._check_forgery()
        self._check_trace()
        return self._collect_results()

    def _propose(self) -> None:
        self.telling.chapter("Delegates answer to their communes")
        mill = self.village["Mill"]
        cleo = mill.open_person("Cleo").at("Mill")
        draft = cleo.propose(TITLE, _TEXT)
        cleo.propose_up(draft)
        self.telling.say(f"Cleo of Mill proposes: '{TITLE}. {_TEXT}'")
        self.proposal = mill.open_person("Ben").at(VALLEY).propose_up(draft)
        self.facts["proposal"] = self.proposal

    def _read(self, node: str, council: str = VALLEY) -> Reader:
        """Return a reader of the council with this name, on one of the nodes."""
        return Reader(self.councils.ids[council], self.village[node].folder)

    def _compute_duration(self, work: float) -> int:
        """Return the seconds for a ballot. A slow computer gets longer.

        work: the time for its steps, as a share of the time that founding the councils took.
        """
        return math.ceil(self.stretch * (_BALLOT_SECONDS + work * self.councils.pace))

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
        seconds = self._compute_duration(_VOTE_WORK)
        with keep_deadline(seconds) as deadline:
            self.ballot = ben.open_ballot("Shall we have a ferry?", lasts=f"{seconds}s", adopts=self.proposal)
            self._wait_until_open(self.ballot, deadline)
            self.telling.say(f"Ben puts her text to a vote in the {VALLEY}. It lasts {seconds} seconds.")
            self._instruct(deadline)
            self._disobey()
            self._replace_delegate(deadline)
            self._switch_off_mill(deadline)
            answer = self._wait_until_counted("Barn", self.ballot, deadline)
        assert answer.result is not None
        self.telling.say(
            f"The other three count without it, and sign the result. The ferry wins {answer.result.figures}: Mill and Barn for, Quay against."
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
        """Let Mill and Quay decide their votes, and wait until every node knows them."""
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

    def _disobey(self) -> None:
        hana = self.village["Quay"].open_person("Hana").at(VALLEY)
        ballot = hana.get(f"/ballots/{self.ballot}", BallotAnswer)
        # `Program.vote` would refuse to sign a vote against an instruction.
        hana.sign("ballot.cast", ballot=self.ballot, revision=0, choice=read_answer(ballot, "yes"))
        self.telling.say("Hana, Quay's delegate, votes yes anyway. She is overruled: only Quay's decision counts.")

    def _replace_delegate(self, deadline: Deadline) -> None:
        """Let Barn recall its delegate after she has voted, and wait until her substitute's vote is confirmed."""
        barn = self.village["Barn"]
        eva = barn.open_person("Eva")
        eva.at(VALLEY).vote(self.ballot, "no")
        recall = self.councils.decide(
            "Barn", lambda member: member.recall(eva, self.valley, reason="She did not ask us.")
        )
        deadline.wait_until(barn, self.valley, lambda: self._is_delegate("Barn", "Finn"))
        self.telling.say(
            "Eva votes no without asking anyone in Barn. Barn recalls her at once, and her vote no longer counts."
        )
        vote = barn.open_person("Finn").at(VALLEY).vote(self.ballot, "yes")
        deadline.wait_for(self._read("Barn", "Barn"), recall)
        deadline.wait_for(self._read("Barn"), vote)
        self.telling.say("Her substitute Finn takes over, and votes yes.")

    def _switch_off_mill(self, deadline: Deadline) -> None:
        """Stop Mill's node before the count. If it stopped earlier, each decision could wait seconds for its turn."""
        self.village.wait_until_synced(self.valley)
        self.village["Mill"].stop()
        deadline.check()
        self.telling.chapter("A computer is switched off")
        self.telling.say(
            f"The {VALLEY} was founded on Mill's computer. Just before the count, someone switches it off."
        )

    def _is_delegate(self, commune: str, person: str) -> bool:
        seats = self._read(commune).get("/seats", SeatsAnswer).seats
        return any(seat.council == self.councils.ids[commune] and seat.delegates[:1] == [person] for seat in seats)

    def _restart_mill(self) -> None:
        """Start Mill's node again, and wait until it knows that the text is adopted."""
        self.village["Mill"].start()
        self.village["Mill"].wait_until_ready()
        retry(lambda: self._fetch_endorsement("Mill"), _COUNTING_SECONDS)
        self.village.wait_until_synced(self.valley)
        self.telling.say("Mill's computer is switched on again, and catches up.")

    def _record_seats(self) -> None:
        """Add to `facts` what each commune sees of its delegate's vote."""
        seats = {name: self._read(name, name).get("/stands", list[StandAnswer])[0].seat for name in COMMUNES}
        self.facts["seats"] = [
            {"council": name, "told": seat.told, "said": seat.said, "vote": seat.vote, "verdict": seat.verdict}
            for name, seat in seats.items()
        ]

    def _endorse(self) -> None:
        self.telling.chapter("The communes have the last word")
        mill = self.village["Mill"]
        seconds = self._compute_duration(_ENDORSEMENT_WORK)
        ben = mill.open_person("Ben").at(VALLEY)
        with keep_deadline(seconds) as deadline:
            ballot = ben.ask_councils(self.proposal, lasts=f"{seconds}s")
            self._wait_until_open(ballot, deadline)
            self.telling.say(
                f"Winning that vote is not enough. Two thirds of the communes, with two thirds of the people, must now approve the ferry. They have {seconds} seconds."
            )
            self._hear_councils(deadline)
            self._answer_question()
            self._wait_until_counted("Mill", ballot, deadline)
        self.village.wait_until(mill, self.valley, lambda: self._fetch_endorsement("Mill").state == "in force")
        self.village.wait_until_synced(self.valley)
        self.telling.say("Time is up. Two of three communes have approved, so the decision is in force.")

    def _hear_councils(self, deadline: Deadline) -> None:
        """Let the coalition ask its question, and the communes answer. Wait until the tellers have it all."""
        deadline.check()  # Otherwise the library would wait patiently for a question that is no longer asked.
        motions = run_in_parallel(
            [COALITION, *COMMUNES], lambda name: self.councils.decide(name, partial(self._propose_response, name))
        )
        deadline.wait_until(self.village["Mill"], self.valley, lambda: bool(self._list_open_questions()))
        for name in COMMUNES:
            deadline.wait_for(self._read(name, name), motions[name])
        self.telling.say(f"Mill and Barn approve. Quay objects: '{_HERONS}'")

    def _propose_response(self, council: str, member: Program) -> str:
        if council == COALITION:
            effect = {"kind": "ask", "parent": self.valley, "subject": self.proposal, "text": _QUESTION}
            return member.sign("motion.move", effect=effect)
        if council == "Quay":
            return member.endorse(self.proposal, "no", why=_HERONS)
        return member.endorse(self.proposal, "yes")

    def _fetch_endorsement(self, node: str) -> EndorsementAnswer:
        return self._read(node).get(f"/endorsements/{self.proposal}", EndorsementAnswer)

    def _list_open_questions(self) -> list[str]:
        """Return the ids of the coalition's unanswered questions about the text."""
        review = self._fetch_endorsement("Mill").review
        if review is None:
            return []
        return [question.question for question in review.questions if question.state == "open"]

    def _answer_question(self) -> None:
        """Let two delegates answer the coalition, and wait until that is decided. This has no deadline."""
        (question,) = self._list_open_questions()
        effect = {"kind": "answer", "subject": self.proposal, "question": question, "text": _ANSWER}
        motion = self.village["Mill"].open_person("Ben").at(VALLEY).sign("motion.move", effect=effect)
        self.village.wait_until_synced(self.valley, ["Mill", "Barn"])
        self.village["Barn"].open_person("Finn").at(VALLEY).assent(motion)
        self.village.wait_until(self.village["Mill"], self.valley, lambda: not self._list_open_questions())
        self.telling.say(f"{COALITION}, the reviewer, asks who pays. The delegates answer: all three communes.")

    def _check_forgery(self) -> None:
        """Let someone reverse the result in its certificate, and Barn's computer refuse that."""
        certificate = read_certificate(self._read("Quay").certificate(self.ballot))
        record = certificate.fields()
        forged = {**record, "result": {**record["result"], "elected": []}}
        file = self.village.folder / "forged"
        file.write_bytes(replace(certificate, record=encode(forged)).encode())
        self.telling.say(
            "The signed result is a file, called a certificate. A forger changes it to 'rejected'. Barn checks that copy with 'moot verify', which refuses it:"
        )
        try:
            self.verify(self.village["Barn"].folder, file)
        except Refused as refused:
            self.telling.show(refused.message)
        else:
            raise Refused("demo", "The forged certificate was not refused. Report this, with the lines above.")

    def _check_trace(self) -> None:
        """Let Cleo check the trace that leads from the decision to the vote that she signed."""
        mill = self.village["Mill"]
        path = f"/v1/councils/{self.valley}/ballots/{self.ballot}/trace"
        data = b"".join(mill.client().read(path, person=mill.open_person("Cleo").id))
        trace = verify_trace(read_trace(data))
        if isinstance(trace, Refusal):
            raise Refused(trace.rule, trace.message)
        file = self.village.folder / "ferry.trace"
        file.write_bytes(data)
        self.facts["trace"] = {"steps": len(trace.steps), "bytes": len(data), "mine": trace.own is not None}
        self.telling.say(
            "Cleo saves a trace: the signatures that lead from the real result back to her own yes. Now 'moot verify' says:"
        )
        self.telling.show(self.verify(mill.folder, file))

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
