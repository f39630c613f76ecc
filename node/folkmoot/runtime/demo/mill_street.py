"""The Mill Street demonstration: a council of 24 neighbours with past decisions and open items for Nina."""

import secrets
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any, Final

from folkmoot.runtime.demo import hooks
from folkmoot.runtime.demo.narration import Narrator
from folkmoot.runtime.demo.people import BrowserSignIn, Neighbour, OperationBatch, found_council
from folkmoot.runtime.demo.street_federation import OTHER_COMMUNES, StreetFederation
from folkmoot.runtime.demo.street_topics import StreetTopics
from folkmoot.runtime.demo.village import DemoNetwork, Home
from folkmoot.support.hook_registry import function_hook
from folkmoot.views.schemas import ProposalAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.hall import HallAnswer
from folkmoot_protocol.council.charter import NEWEST_RULES, create_charter
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.committees import Form
from folkmoot_protocol.council.operations.kinds import Admit, Adopt, Elect, Move, Office
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.tellers.ballot_question import BallotQuestion
from folkmoot_protocol.time_units import HOUR_MS

_FOUNDERS: Final = (
    "Ana", "Aiko", "Ali", "Ben", "Cleo", "Dan", "Eva", "Finn", "Grace", "Ines", "Ivo", "Jan", "Lena", "Mei", "Nina",
    "Noor", "Omar", "Pablo", "Priya", "Rosa", "Sara", "Tom", "Yusuf",
)  # fmt: skip
COMMITTEE: Final = "House committee"
COMMITTEE_MEMBERS: Final = ("Eva", "Grace", "Jan", "Nina", "Yusuf")
TREASURER: Final = "Tom"
_NODES: Final = ("Hall", "Ana")
_STOVE: Final = "# Cost\nWe spend up to 900 euros.\n# Work\nOmar puts it in the hall."
_EVENING_HOUR: Final = 20


@dataclass(slots=True)
class MillStreet:
    """The demonstration council of a street with 24 neighbours, and its history up to this afternoon.

    tell: called with each line of the story.
    """

    village: DemoNetwork
    tell: Callable[[str], None]
    people: dict[str, Neighbour] = field(default_factory=lambda: {name: Neighbour(name) for name in _FOUNDERS})
    council: bytes = b""

    @property
    def hall(self) -> Home:
        """The data folder and the node of the computer in the street's meeting hall."""
        return self.village["Hall"]

    def play(self, wifi_ip: str = "") -> str:
        """Play the demonstration: start the nodes, found the council, and fill it with decisions and open questions.

        Return the URL of the council's pages.

        wifi_ip: the IP address at which phones open them. Empty if they are only for this computer.
        """
        narrator = Narrator(self.tell)
        narrator.say(
            "Four nodes start: the computer in the hall, Ana's at home, which stores a copy, and those of two other communes."
        )
        self.village.build([*_NODES, *OTHER_COMMUNES], {"Hall": wifi_ip})
        (keys,) = self.village["Ana"].create_keys("Ana")
        self.people["Ana"] = Neighbour("Ana", keys.person_seed, keys.device_seed)
        self._found_council()
        batch = OperationBatch(self.hall.client(), self.council)
        self._admit_founding_group(batch)
        narrator.say("Ana founds the council 'Mill Street', and lets in the 22 neighbours who asked to join.")
        supper = self._ask_about_supper(batch)
        self._admit_kofi(batch)
        stove = self._add_decisions(batch)
        narrator.say("Kofi joins too. The neighbours buy a stove, form a committee, and choose who keeps the keys.")
        ending = [supper, *(hold_vote(self, batch) for hold_vote in hold_demo_vote.functions)]
        StreetFederation(self.village, batch, self.people).play()
        narrator.say("Mill Street, Barn and Quay form the Valley, which asks them whether they want a ferry.")
        self._add_ballots(batch, stove)
        self._add_discussions(batch)
        narrator.say(
            "The neighbours vote on who looks after the money, and talk about a cargo bike. Dan wants to change the house rules."
        )
        self.village.wait_until(
            self.hall, format_operation_id(self.council), lambda: all(self._fetch_ballot(id).is_final for id in ending)
        )
        self.village.wait_until_synced(format_operation_id(self.council), _NODES)
        narrator.say(
            "The first vote has ended: supper is on Fridays. The hall's node has counted the votes, and Ana's has checked the result."
        )
        return self.hall.client().get("/v1/hall", HallAnswer).url

    def create_sign_in(self) -> BrowserSignIn:
        """Return a `BrowserSignIn` that lets the user's browser act as Nina, one of the demonstration's members."""
        return BrowserSignIn(self.hall.client(), self.council, self.people["Nina"])

    # Members

    def _found_council(self) -> None:
        size = {"min": 5, "max": 50, "reason": "one street with 16 flats"}
        charter = create_charter(
            "commune",
            "Mill Street",
            "16 flats, one hall, one square and one boiler: we decide together what becomes of them.",
            size=size,
            tellers="1",
            durations={"discussion": 0, "notice": 0, "grace": 1},
            limits={"devices": 64},  # the number of browsers that Nina can have
            rules=[NEWEST_RULES],
        )
        home, hall = (self.village[name].client() for name in ("Ana", "Hall"))
        self.council = found_council(self.people["Ana"], charter, home, hall)
        self.village.wait_until_synced(format_operation_id(self.council), _NODES)

    def _admit_founding_group(self, batch: OperationBatch) -> None:
        """Let Ana admit the founding group. Her signature is enough while she is the only member."""
        others = [self.people[name] for name in _FOUNDERS[1:]]
        requests = self._create_join_requests(batch, others)
        batch.load_draft()
        for request in requests:
            batch.sign_operation(self.people["Ana"], "motion.move", Move(Admit(request)).data(), needs=[request])
        batch.submit()
        self._wait_for_members(batch, len(_FOUNDERS))

    def _create_join_requests(self, batch: OperationBatch, neighbours: list[Neighbour]) -> list[bytes]:
        """Create an invitation by Ana, and requests by these neighbours to join with it.

        Return the ids of the requests.
        """
        secret = secrets.token_bytes(32)
        batch.load_draft()
        depth = batch.depth
        invitation = batch.sign_operation(
            self.people["Ana"], "council.invite", {"key": derive_public_key(secret), "uses": len(neighbours)}
        )
        requests = [person.request(self.council, invitation, depth, secret) for person in neighbours]
        for request in sorted(requests, key=lambda request: request.operation.id):
            batch.add(request)
        batch.submit()
        return [request.operation.id for request in requests]

    def _wait_for_members(self, batch: OperationBatch, number: int) -> None:
        self.village.wait_until(
            self.hall, format_operation_id(self.council), lambda: len(batch.memberships()) == number
        )

    def _admit_kofi(self, batch: OperationBatch) -> None:
        """Admit Kofi, who applies after the founding group and so needs the agreement of more than half of them."""
        self.people["Kofi"] = Neighbour("Kofi")
        (request,) = self._create_join_requests(batch, [self.people["Kofi"]])
        batch.load_draft(request)
        StreetTopics(batch, self.people).agree(_FOUNDERS[:12], Move(Admit(request)), [request], 80)
        batch.submit()
        self._wait_for_members(batch, len(_FOUNDERS) + 1)

    # Decisions

    def _add_decisions(self, batch: OperationBatch) -> Adopt:
        """Fill two offices, form a committee, and decide to buy a stove. Return the decision on the stove."""
        memberships = batch.memberships()
        topics = StreetTopics(batch, self.people)
        batch.load_draft()
        committee = Form(COMMITTEE, "The stairs and the yard.", [memberships[name] for name in COMMITTEE_MEMBERS])
        topics.agree(_FOUNDERS[3:16], Move(committee), [], 90)
        for office, holder in (("treasurer", TREASURER), ("keys to the hall", "Sara")):
            topics.agree(_FOUNDERS[3:16], Move(Office(office, [memberships[holder]])), [], 90)
        batch.submit()
        self.village.wait_until(self.hall, format_operation_id(self.council), lambda: self._count_offices() == 2)
        batch.load_draft()
        stove = topics.propose("Omar", "Our stove", _STOVE, 150, is_rule=False)
        topics.say("Eva", stove, "And who saws the wood?", 148)
        topics.say("Nina", stove, "I do, on Saturdays.", 147)
        self.decide(batch, Adopt(stove, stove), 100)
        return Adopt(stove, stove)

    def decide(self, batch: OperationBatch, effect: Adopt, ago: float) -> None:
        """Let a majority agree to a text, and wait until it is in force."""
        StreetTopics(batch, self.people).agree([*_FOUNDERS[:12], "Nina"], Move(effect), [effect.version], ago)
        batch.submit()
        path = f"{batch.path}/proposals/{format_operation_id(effect.proposal)}"

        def is_in_force() -> bool:
            adopted = batch.client.get(path, ProposalAnswer).adopted
            return adopted is not None and adopted.version == format_operation_id(effect.version)

        self.village.wait_until(self.hall, format_operation_id(self.council), is_in_force)
        batch.load_draft()

    def _count_offices(self) -> int:
        return len(self.hall.council(format_operation_id(self.council)).offices)

    # Ballots

    def open_ballot(
        self,
        batch: OperationBatch,
        opener: str,
        title: str,
        question: BallotQuestion,
        deadline: int,
        text: str = "",
        needs: Sequence[bytes] = (),
        **fields: Any,
    ) -> bytes:
        """Let the member with the name `opener` open a ballot. Return its id once people can vote.

        deadline: in ms since 1970.
        needs: the ids of the operations to which `fields` refer.
        fields: other fields of the operation.
        """
        batch.load_draft(*needs)
        body = OpenBallot(batch.epoch, question, 0, deadline, text=1 if text else None, **fields)
        ballot = batch.sign_operation(
            self.people[opener], "ballot.open", body.data(), title, *filter(None, [text]), ago=30
        )
        batch.submit()
        self.village.wait_until(
            self.hall, format_operation_id(self.council), lambda: self._fetch_ballot(ballot).state == "open"
        )
        batch.load_draft(ballot)
        return ballot

    def _fetch_ballot(self, ballot: bytes) -> BallotAnswer:
        path = f"/v1/councils/{format_operation_id(self.council)}/ballots/{format_operation_id(ballot)}"
        return self.hall.client().get(path, BallotAnswer)

    def cast_vote(self, batch: OperationBatch, ballot: bytes, name: str, choice: Any, ago: float) -> None:
        """Add the vote of the member with this name to the batch. ago: in hours."""
        body = {"ballot": ballot, "revision": 0, "choice": choice}
        batch.sign_operation(self.people[name], "ballot.cast", body, needs=[ballot], ago=ago)

    def _ask_about_supper(self, batch: OperationBatch) -> bytes:
        """Open a ballot that ends within a minute, so that the demonstration has a result to show.

        Let people vote, and return its id.
        """
        question = BallotQuestion("approval/1", ["Wednesday", "Friday", "Sunday"])
        ballot = self.open_ballot(batch, "Mei", "When do we eat together?", question, choose_short_deadline(batch))
        for index, name in enumerate(_FOUNDERS[:21]):
            self.cast_vote(batch, ballot, name, [[1], [0, 1], [1, 2], [2]][index % 4], ago=0)
        batch.submit()
        return ballot

    def _add_ballots(self, batch: OperationBatch, stove: Adopt) -> None:
        topics = StreetTopics(batch, self.people)
        text = _STOVE.replace("900", "1200").replace("Omar", "A fitter")
        dearer = topics.amend("Omar", stove, text, "The insurance insists on a fitter.", 31)
        batch.submit()
        names = ["Ali", "Mei", "Rosa", "Tom", "None of them"]
        memberships = batch.memberships()
        question = BallotQuestion("schulze-winning/1", names, 1, {"status_quo": 4})
        money = self.open_ballot(
            batch,
            "Ana",
            "Who looks after our money?",
            question,
            get_next_evening(datetime.now().astimezone()),
            "Four neighbours would do it. Put them in the order you like.\n\n"
            "- Ali did the books of the choir for six years\n- Mei would put every bill on the board\n"
            "- Rosa works at a bank, and has Mondays free\n- Tom does it now, and would go on",
            effect=Elect("treasurer", [*(memberships[name] for name in names[:4]), None]).data(),
        )
        orders = [[[0], [1]], [[3]], [[1], [2], [0]], [[0], [2]], [[0], [3], [1]]]
        # Nina has voted, so that her first page begins with the Valley's question.
        voters = ["Nina", *[name for name in _FOUNDERS if name != "Nina"][:17]]
        for index, name in enumerate(voters):
            order = orders[index % 5]
            rest = sorted(set(range(5)) - {option for tier in order for option in tier})
            self.cast_vote(batch, money, name, [*order, rest], ago=1 + index / 2)
        batch.submit()
        deadline = get_next_evening(datetime.now().astimezone(), days=9)  # after the ferry, which thus comes first
        vote = self.open_ballot(
            batch,
            "Sara",
            "Can we afford our stove?",
            BallotQuestion("consent/1"),
            deadline,
            needs=[dearer.version],
            effect=dearer.data(),
        )
        # Nina has not voted, so that the visitor can.
        for index, name in enumerate(("Omar", "Priya", "Ben", "Lena", "Ivo", "Noor", "Jan")):
            self.cast_vote(batch, vote, name, "agree", ago=index + 9)
        body = {"ballot": vote, "revision": 0, "choice": "block", "reason": 0}
        batch.sign_operation(self.people["Tom"], "ballot.cast", body, "We only have 1000 left.", needs=[vote], ago=8)
        batch.submit()

    # Discussions

    def _add_discussions(self, batch: OperationBatch) -> None:
        topics = StreetTopics(batch, self.people)
        batch.load_draft()
        for add_demo_data in hooks.add_demo_data.functions:
            add_demo_data(batch, self.people)
        topics.add_house_rules(lambda effect, ago: self.decide(batch, effect, ago))
        text = "There is a strong branch on the walnut tree. I have the rope, and I would look after it."
        swing = topics.propose("Lena", "A swing in the yard", text, 3.5, is_rule=False)
        # One yes is missing, so that the visitor can decide something.
        topics.agree(("Lena", *_FOUNDERS[:11]), Move(Adopt(swing, swing)), [swing], 3.5)
        topics.add_draft_and_talk()
        batch.submit()


def choose_short_deadline(batch: OperationBatch) -> int:
    """Return a deadline that leaves just enough time to vote, in ms since 1970."""
    started = time.monotonic()
    batch.memberships()
    # A slow computer needs longer to vote. The limit keeps one slow request from delaying the result for minutes.
    seconds = min(45, 10 + round(40 * (time.monotonic() - started)))
    return time.time_ns() // 1_000_000 + 1000 * seconds


def get_next_evening(now: datetime, days: int = 0) -> int:
    """Return a deadline for a ballot at about 8 in the evening, at least an hour after `now`, in ms since 1970.

    days: extra days to add. With 0, the ballot ends within a day, and so counts as urgent.
    """
    end = now.replace(hour=_EVENING_HOUR, minute=0, second=0, microsecond=0)
    if end <= now:
        end += timedelta(days=1)
    elif end - now < timedelta(milliseconds=HOUR_MS):
        end += timedelta(hours=2)
    return int((end + timedelta(days=days)).timestamp() * 1000)


@function_hook("demo")
def hold_demo_vote(street: MillStreet, batch: OperationBatch, /) -> bytes:  # type: ignore[empty-body]  # It only declares the hook.
    """Hold a short vote in the street, and return its id. It is counted while the rest of the street is built."""
