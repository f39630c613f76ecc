"""A narrated demonstration with five nodes, in which neighbours found a council and adopt a proposal.

On the way, the network is cut in two, both sides keep writing, and their data is merged once it is back.
"""

import math
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from folkmoot.runtime.demo.village import DemoNetwork, Home
from folkmoot.views.schemas import RequestAnswer

HALL = "Hall"
PEOPLE = ("Ana", "Ben", "Cleo", "Dan")
TITLE = "Heat the workshop"
QUESTION = "Who saws the wood?"
_WAIT_SECONDS = "300"
"""The seconds to wait for steps that take long on a slow computer, as an argument for `moot`."""


@dataclass(slots=True)
class StreetStory:
    """Plays and narrates the demonstration in which the network of a street is cut in two.

    `tell` is called with each line of the story; `facts` collects the results.
    """

    village: DemoNetwork
    tell: Callable[[str], None]
    began: float = field(default_factory=time.monotonic)
    facts: dict[str, Any] = field(default_factory=dict)
    council: str = ""
    pace: float = 0.0
    """The seconds that a command that signs needs on this computer."""

    def _narrate(self, line: str) -> None:
        self.tell(f"{time.monotonic() - self.began:6.1f} s  {line}")

    def play(self) -> dict[str, Any]:
        """Play the demonstration, from five empty data folders to one decision.

        Return its results as plain data, such as `decided` and `verified`. `_collect_results` describes the keys.
        """
        village = self.village
        self._narrate(
            "Five nodes start, as separate programs: one for the hall's computer, and one for each of four neighbours."
        )
        village.build_with_hall(PEOPLE, HALL)
        self._found_council()
        self._admit_members()
        self._split_network()
        self._adopt_proposal()
        self._hold_ballot()
        return self._collect_results()

    def _found_council(self) -> None:
        hall = self.village[HALL]
        ana = self.village["Ana"]
        nonce = ana.moot("council", "nonce")["nonce"]
        offer = hall.moot("node", "teller", nonce)["offer"]
        options = ("--template", "working-group", "--min", "4", "--max", "24", "--reason", "a demonstration")
        terms = ("--notice", "0", "--discussion", "0", "--grace", "1s")
        identity = ["--name", "Mill Street", "--purpose", "Our street decides together"]
        founded = ana.moot("council", "found", *identity, *options, *terms, "--nonce", nonce, "--teller", offer)
        self.council = founded["council"]
        self._narrate("Ana founds the council 'Mill Street'. The hall's node counts its votes, but has no one's keys.")

    def _admit_members(self) -> None:
        village = self.village
        for name in PEOPLE[1:]:
            members = PEOPLE[: PEOPLE.index(name)]
            ticket = village["Ana"].moot("invite")["ticket"]
            village[name].moot("join", ticket)
            for member in members[: len(members) // 2 + 1]:  # Admission needs more than half of the members.
                self._wait_until(member, partial(self._has_join_request, village[member], name))
                village[member].moot("admit", name.lower())
            village.wait_until_synced(self.council, [HALL, *members, name])
            self._narrate(f"{name} asks to join with an invitation, and more than half of the members agree.")
        self.facts["members"] = village[HALL].council(self.council).members

    def _has_join_request(self, home: Home, name: str) -> bool:
        requests = home.client().get(f"/v1/councils/{self.council}/requests", list[RequestAnswer])
        return any(request.name == name.lower() for request in requests)

    def _wait_until(self, name: str, condition: Callable[[], bool]) -> None:
        self.village.wait_until(self.village[name], self.council, condition)

    def _split_network(self) -> None:
        village = self.village
        proposal = village["Ben"].moot("propose", TITLE, "--text", "Let us buy an oil stove for the workshop.")[
            "proposal"
        ]
        village.wait_until_synced(self.council)
        self._narrate(f"Ben proposes '{TITLE}'. All five nodes have received it.")
        with village.disconnect([HALL, "Ana"], ["Ben", "Cleo", "Dan"]):
            self._narrate(
                "The network breaks in two: the hall and Ana are on one side, and Ben, Cleo and Dan on the other."
            )
            suggestion = village["Ana"].moot(
                "amend",
                proposal,
                "--suggest",
                "--text",
                "Let us buy a wood stove for the workshop.",
                "--note",
                "no oil",
            )["suggestion"]
            village["Dan"].moot("comment", proposal, "--text", "Oil is dear, and it smells.")
            self._narrate("Ana suggests a wood stove, and Dan writes a comment. Neither can see what the other did.")
            self._kill_and_restart(proposal)
            village["Ben"].moot("comment", proposal, "--text", "Wood would do as well. Who saws it?")
            sides = [village.wait_until_synced(self.council, side) for side in ([HALL, "Ana"], ["Ben", "Cleo", "Dan"])]
            self.facts["digests_while_cut"] = sides
            self._narrate(
                "On each side, all nodes have the same data, but the two sides differ." if sides[0] != sides[1] else ""
            )
        digest = village.wait_until_synced(self.council)
        self._narrate(
            f"The network is back, and all five nodes have the same data again (fingerprint {digest[:12]}...)."
        )
        village["Ben"].moot("amend", proposal, "--take", suggestion, "--yes")
        village.wait_until_synced(self.council)
        self._narrate("Ben puts Ana's suggestion into his text.")
        self.facts["proposal"] = proposal

    def _kill_and_restart(self, proposal: str) -> None:
        """Kill Cleo's node right after she comments on `proposal`, and check that the comment survives the restart."""
        cleo = self.village["Cleo"]
        comment = cleo.moot("comment", proposal, "--text", "I can saw on Saturdays.")["comment"]
        cleo.kill()
        self._narrate("Cleo writes a comment. Her node is killed the moment it has accepted it, as in a power cut ...")
        cleo.start()
        cleo.wait_until_ready()
        kept = cleo.moot("show", comment)
        self.facts["killed"] = {"node": "Cleo", "operation": comment, "kept": kept is not None}
        self._narrate("... and starts again. Her comment is still there.")

    def _adopt_proposal(self) -> None:
        village = self.village
        started = time.time()  # Ballot deadlines use the wall clock.
        for name in ("Ana", "Cleo"):
            village[name].moot("assent", TITLE)
        self.pace = (time.time() - started) / 2
        self._narrate(
            "Ana and Cleo agree with the new text. Two of four are not enough: the rules require more than half."
        )
        motion = village["Dan"].moot("assent", TITLE, "--wait", "--seconds", _WAIT_SECONDS)
        self._narrate(
            "Dan agrees too. The hall's node confirms the decision, and every other node checks that it follows the rules."
        )
        village.wait_until_synced(self.council)
        self.facts["motion"] = motion["motion"]

    def _hold_ballot(self) -> None:
        """Play the chapter in which the neighbours vote in a ballot, and Ben verifies the signed result offline."""
        village = self.village
        cleo = village["Cleo"]
        seconds = math.ceil(10 + 15 * self.pace)  # A slow computer needs longer to vote.
        options = [word for name in PEOPLE for word in ("--option", name)]
        opened = cleo.moot(
            "ballot",
            "open",
            QUESTION,
            "--rule",
            "approval",
            *options,
            "--in",
            f"{seconds}s",
            "--wait",
            "--seconds",
            _WAIT_SECONDS,
        )
        ballot = opened["ballot"]
        self._narrate(
            f"Cleo opens a vote: '{QUESTION}' Everyone can choose several people. The vote lasts {seconds} seconds."
        )
        village.wait_until_synced(self.council)
        for name, choice in (("Ana", "cleo, dan"), ("Ben", "cleo, ben"), ("Cleo", "dan"), ("Dan", "dan")):
            village[name].moot("ballot", "cast", ballot, choice)
        recast = village["Dan"].moot("ballot", "cast", ballot, "cleo")
        self._narrate("All four vote. Then Dan changes his mind, and votes again. Only his latest vote counts.")
        answer = cleo.moot("ballot", "show", ballot, "--wait", "final", "--seconds", _WAIT_SECONDS)
        village.wait_until_synced(self.council)
        result = answer["result"]
        self._narrate(f"The vote has ended. The hall's node counts the votes, and signs the result: {result['words']}")
        for line in (*result["explanation"], *result["ties"]):
            self._narrate(f"   {line}")
        proof = village.folder / "wood.certificate"
        cleo.moot("certificate", "get", ballot, "--with-casts", "-o", str(proof))
        verification = village["Ben"].moot("certificate", "verify", str(proof), "--seal", answer["seal"])
        self._narrate(
            "Ben checks the certificate of the result, a single file. Without a network, all votes are counted again from it."
        )
        self.facts["ballot"] = {
            "ballot": ballot,
            "title": answer["title"],
            "words": result["words"],
            "elected": result["elected"],
            "voted": result["voted"],
            "revision": recast["revision"],
            "round": result["round"],
            "signatures": len(result["signatures"]),
            "tellers": len(answer["tellers"]),
            "record": result["record"],
            "beyond_recall": result["beyond_recall"],
            "verified": verification["ok"],
            "seconds": seconds,
        }

    def _collect_results(self) -> dict[str, Any]:
        """Return the demonstration's results as plain data, with everything in `facts`.

        `nodes` has each node's number of operations and state digest. `decided` is true if the digests are equal and
        the proposal is adopted, and `verified` if `moot verify` passes. The other keys are `seconds`, `council`,
        `epoch` and `adopted`.
        """
        village = self.village
        nodes = []
        for home in village.homes.values():
            council = home.council(self.council)
            nodes.append(
                {
                    "name": home.name,
                    "council": council.council,
                    "operations": council.operations,
                    "state_digest": council.state_digest,
                }
            )
        proposal = village[HALL].moot("show", self.facts["proposal"])
        verification = village[HALL].moot("verify")
        decided = proposal["state"] == "adopted" and len({node["state_digest"] for node in nodes}) == 1
        return {
            "nodes": nodes,
            "decided": decided,
            "seconds": round(time.monotonic() - self.began, 1),
            "council": self.council,
            "epoch": village[HALL].council(self.council).epoch,
            "adopted": proposal["adopted"],
            "verified": verification["ok"],
            **self.facts,
        }
