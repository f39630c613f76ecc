"""Forms whose contents can change while a member fills them in. Each scene prepares one, and knows what it signs."""

import time
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any

from msgspec import to_builtins

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.formats.parsing.dates import day_start, today
from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS
from tests.attacks.councils import membership
from tests.pages.halls import ADA, BEN, CLEO, RunningHall, admit_member
from tests.pages.raw_requests import post_json, sign_in_headers
from tests.pages.signatures import sign_assents
from tests.support.councils.account_entries import write_entry
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.federations.federations import build_mandate, decide, found_parent, seat_council
from tests.support.harness.clocks import Clock
from tests.support.pages.meeting_gestures import sign_gesture
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

PEOPLE = [ADA, BEN, CLEO]


def read_time() -> int:
    return time.time_ns() // 1_000_000


def format_day(days_ahead: int) -> str:
    return str(today(read_time()) + timedelta(days=days_ahead))


@dataclass
class Stage:
    """Mill Row, a council of Ada, Ben and Cleo. A scene writes its history, and changes it once `hall` runs."""

    clock: Clock
    world: World = field(init=False)
    others: list[World] = field(default_factory=list)
    hall: RunningHall = field(init=False)

    def __post_init__(self) -> None:
        self.found()

    def found(self, **fields: Any) -> None:
        """Begin the history, with these further fields in the charter."""
        charter = small_charter(
            "Mill Row",
            rules=[NEWEST_RULES, ASSEMBLY_RULES],
            assembly=build_assembly_rules(SUGGESTED_RULES["coop-de"]),
            durations={"discussion": 0, "notice": 0, "grace": 1},
            **fields,
        )
        self.world = World(ADA, charter, named=True, clock=read_time() - 10 * DAY_MS)
        admit_member(self.world, BEN, [ADA])
        admit_member(self.world, CLEO, [ADA, BEN])

    def write(self, who: Person, kind: str, body: dict[str, Any], *needs: bytes, texts: tuple[str, ...] = ()) -> bytes:
        """Add an operation to the last hour of the history."""
        self.world.clock = max(self.world.clock, read_time() - HOUR_MS)
        return self.world.say(who, kind, body, needs, texts=texts)

    def say(self, who: Person, kind: str, body: dict[str, Any], *needs: bytes, texts: tuple[str, ...] = ()) -> bytes:
        """Sign an operation on another device, while the hall runs."""
        return self.hall.node.say(who, self.world.council.id, kind, body, texts, [*map(format_operation_id, needs)])

    def decide(self, effect: dict[str, Any]) -> None:
        """Let Ben and Cleo decide something, and wait until it is in force."""
        council = format_operation_id(self.world.council.id)

        def read_epoch() -> str:
            return self.hall.node.ask("POST", f"/v1/councils/{council}/draft", b"{}")["epoch_digest"]

        before = read_epoch()
        motion = self.say(BEN, "motion.move", {"effect": effect})
        sign_assents(self.hall.node, council, format_operation_id(motion), [CLEO])
        self.clock.wait_for(lambda: read_epoch() != before or None)

    def pass_midnight(self) -> None:
        self.clock.reach(day_start(format_day(1)) + 60_000)


@dataclass
class Scene:
    """A form on Ada's phone, and a change that concerns it.

    form: a selector. typed: its input, by selectors. An option is chosen by its label, and a box is set to a bool.
    kind: the kinds of operation that it signs. read: returns what matters in the body of the first.
    before, after: what that is without and with the change. None if there is nothing to sign.
    words: how the page names the change.
    beside: the form that gets the input, if that is another one.
    place: which of these operations to read, if not the first.
    """

    path: str
    form: str
    typed: dict[str, str | bool]
    change: Callable[..., object]
    kind: str
    read: Callable[[dict[str, Any]], object]
    before: object
    after: object
    words: str
    beside: str = ""
    place: int = 0


SCENES: dict[str, Callable[[Stage], Scene]] = {}


def scene(prepare: Callable[[Stage], Scene]) -> Callable[[Stage], Scene]:
    SCENES[prepare.__name__.removeprefix("prepare_").replace("_", " ")] = prepare
    return prepare


# --- orders ---


def offer_flour(us: Stage) -> tuple[bytes, bytes]:
    """Return an order of bags at 10 euros, and Ben's request for two."""
    body = {"title": 0, "until": read_time() + 3 * DAY_MS, "money": "EUR", "articles": [["Flour", "", 1000, 1, 0]]}
    order = us.write(ADA, "order.open", body, texts=("Flour",))
    return order, us.write(BEN, "order.say", {"order": order, "wants": [[0, 2, 2]]}, order)


@scene
def prepare_order(us: Stage) -> Scene:
    order, _ = offer_flour(us)
    return Scene(
        path=f"/orders/{format_operation_id(order)}",
        form="#send",
        typed={"[name=besides]": "3"},
        change=lambda: us.say(CLEO, "order.say", {"order": order, "wants": [[0, 4, 4]]}, order),
        kind="order.sent",
        read=lambda body: len(body["says"]),
        before=1,
        after=2,
        words="Cleo",
    )


@scene
def prepare_bill(us: Stage) -> Scene:
    order, request = offer_flour(us)
    us.write(ADA, "order.sent", {"order": order, "says": [request]}, order, request)
    return Scene(
        path=f"/orders/{format_operation_id(order)}",
        form="#write",
        beside="#came",
        typed={"[name=pieces]": ""},  # The page refuses to split a bill with unsaved changes.
        change=lambda: us.say(ADA, "order.came", {"order": order, "came": [], "besides": 600}, order),
        kind="book.bill",
        read=lambda body: body["paid"],
        before=2000,
        after=2600,
        words="€26.00",
    )


# --- delegates ---

_WORDS = {"[name=words]": seed_to_words(ADA.seed)}


def seat_in_valley(us: Stage) -> tuple[str, World]:
    """Give the council a seat in a federation. Return the page about its delegate, and the federation."""
    valley = found_parent(name="The Valley")
    valley.clock = us.world.clock
    seat_council(valley, us.world, PEOPLE)
    us.others.append(valley)
    return f"/federation/{format_operation_id(valley.council.id)}/delegate", valley


def appoint_delegate(us: Stage, delegate: Person) -> tuple[str, Callable[..., None]]:
    """Seat the council with a delegate who has ten days left. Return her page, and a function that appoints others."""
    path, valley = seat_in_valley(us)
    term = {"since": read_time() - 300 * DAY_MS, "until": read_time() + 10 * DAY_MS}
    decide(us.world, PEOPLE, build_mandate(us.world, valley, delegate, **term))
    return path, lambda *people: us.decide(build_mandate(us.world, valley, *people, **term))


def count_delegates(body: dict[str, Any]) -> int:
    return len(body["effect"]["delegates"])


@scene
def prepare_substitute(us: Stage) -> Scene:
    path, appoint = appoint_delegate(us, BEN)
    form = "[data-act=candidate][data-after]"
    return Scene(path, form, _WORDS, lambda: appoint(BEN, CLEO), "motion.move", count_delegates, 2, 3, "Cleo")


@scene
def prepare_renewal(us: Stage) -> Scene:
    path, appoint = appoint_delegate(us, ADA)
    form = "[data-act=renewMandate]"
    return Scene(path, form, {}, lambda: appoint(ADA, CLEO), "motion.move", count_delegates, 1, 2, "Cleo")


@scene
def prepare_recall(us: Stage) -> Scene:
    path, appoint = appoint_delegate(us, BEN)
    return Scene(
        path=path,
        form="[data-act=recall]",
        typed={},
        change=lambda: appoint(CLEO),
        kind="motion.move ballot.open",
        read=lambda body: body["effect"]["person"],
        before=BEN.key,
        after=CLEO.key,
        words="Cleo",
    )


def prepare_short_term(us: Stage) -> Scene:
    """A term of three days begins at the moment at which its page is served. Only time passes."""
    us.found(mandates={"term": 3 * 86_400, "terms": 2, "petition": ["at_least", 1, 5], "notice": 3600})
    path, _ = seat_in_valley(us)
    form = "[data-act=candidate]"
    return Scene(path, form, _WORDS, lambda: us.clock.pass_by(120), "motion.move", count_delegates, 1, 1, "")


def propose_joining(us: Stage) -> tuple[str, Callable[[], bytes]]:
    """Let Ben propose to join, with himself as delegate. Return that page, and how Cleo offers to stand in."""
    for index, name in enumerate(("Dov", "Eva")):  # so that two yeses decide nothing
        members = [*PEOPLE, Person("Dov")][: 3 + index]
        admit_member(us.world, Person(name), members)
    valley = found_parent(name="The Valley")
    us.others.append(valley)
    term = {"since": read_time() - HOUR_MS, "until": read_time() + 300 * DAY_MS}
    us.write(BEN, "motion.move", {"effect": {"kind": "join", "parent": valley.council.id}})
    us.write(BEN, "motion.move", {"effect": build_mandate(us.world, valley, BEN, **term)})
    both = build_mandate(us.world, valley, BEN, CLEO, **term)
    return f"/together/{format_operation_id(valley.council.id)}", lambda: us.say(CLEO, "motion.move", {"effect": both})


@scene
def prepare_first_substitute(us: Stage) -> Scene:
    path, stand_in = propose_joining(us)
    return Scene(path, "[data-act=candidate]", _WORDS, stand_in, "motion.move", count_delegates, 2, 3, "Cleo")


@scene
def prepare_joining(us: Stage) -> Scene:
    path, stand_in = propose_joining(us)
    offers = []
    return Scene(
        path=path,
        form="[data-act=agreeAgain]",
        beside="[data-act=refuse]",
        typed={"[name=text]": "Too far away"},
        change=lambda: offers.append(stand_in()),
        kind="motion.assent",
        read=lambda body: body["motion"] in offers,
        before=False,
        after=True,
        words="Cleo",
        place=-1,
    )


# --- the rota ---


def prepare_absences(us: Stage, form: str, before: int) -> Scene:
    first, second = ([format_day(days), format_day(days + 1)] for days in (3, 7))
    us.write(ADA, "rota.task", {"task": "Cooking", "days": [0]})
    us.write(ADA, "rota.part", {"away": [first]})
    return Scene(
        path="/rota/tasks",
        form=form,
        beside="[data-act=addAway]",
        typed={"#first": format_day(20), "#last": format_day(21)},
        change=lambda: us.say(ADA, "rota.part", {"away": [first, second]}),
        kind="rota.part",
        read=lambda body: len(body["away"]),
        before=before,
        after=before + 1,
        words=str(int(second[0][-2:])),
    )


@scene
def prepare_absence(us: Stage) -> Scene:
    return prepare_absences(us, "[data-act=addAway]", 2)


@scene
def prepare_return(us: Stage) -> Scene:
    return prepare_absences(us, f"[data-act=dropAway][data-first='{format_day(3)}']", 0)


@scene
def prepare_rota(us: Stage) -> Scene:
    us.write(ADA, "rota.task", {"task": "Cooking", "days": [0]})
    return Scene(
        path="/rota/next",
        form="[data-act=proposeList]",
        typed={},
        change=lambda: us.say(BEN, "rota.task", {"task": "Bins", "days": [3]}),
        kind="rota.list",
        read=lambda body: len(body["tasks"]),
        before=1,
        after=2,
        words="Bins",
    )


# --- what a form replaces ---


@scene
def prepare_address(us: Stage) -> Scene:
    ada = membership(us.world, ADA)
    body = {"on": ada, "text": 0}
    first = us.write(ADA, "comment.write", body, ada, texts=("☎ Flat 1",))
    return Scene(
        path="/me?show=reach",
        form="[data-act=reach]",
        typed={"[name=reach]": "Flat 3"},
        change=lambda: us.say(ADA, "comment.write", body, ada, texts=("☎ Flat 2",)),
        kind="talk.erase",
        read=lambda body: body["operation"] == first,
        before=True,
        after=False,
        words="Flat 2",
    )


@scene
def prepare_proxy(us: Stage) -> Scene:
    ada = membership(us.world, ADA)
    body = {"epoch": us.world.council.head.digest, "begins": read_time() + 30 * DAY_MS, "chairs": [ada], "titles": [0]}
    call = us.write(ADA, "assembly.convene", {**body, "items": [{"how": "ordinary"}]}, texts=("The roof",))
    return Scene(
        path=f"/assembly/{format_operation_id(call)}/slips",
        form="[data-act=enterSlip]",
        typed={"#owner": "Ben", "#to": "Cleo", "#code": "1" * 16},
        change=lambda: us.say(BEN, "proxy.give", {"call": call, "to": ada, "revision": 0}, call),
        kind="proxy.give",
        read=lambda body: body.get("replaces") is not None,
        before=False,
        after=True,
        words="Ada votes for Ben",
    )


@scene
def prepare_plan(us: Stage) -> Scene:
    until = read_time() + 7 * DAY_MS
    plan = us.write(BEN, "plan.open", {"title": 0, "names": 1, "until": until}, texts=("March", "Meals"))
    return Scene(
        path=f"/plans/{format_operation_id(plan)}",
        form="[data-act=answerPlan]",
        typed={"#need0": "30"},
        change=lambda: us.say(BEN, "plan.again", {"plan": plan, "round": 2, "until": until}, plan),
        kind="plan.say",
        read=lambda body: body["round"],
        before=1,
        after=2,
        words="Round 2",
    )


# --- accounts ---


def build_charge(day: str, *homes: bytes) -> dict[str, Any]:
    lines = [*(["home", home, -1000] for home in homes), ["ours", b"", 1000 * len(homes)]]
    return {"day": day, "unit": "EUR", "lines": lines, "heading": "contributions"}


@scene
def prepare_contributions(us: Stage) -> Scene:
    last_month = today(read_time()).replace(day=1) - timedelta(days=1)
    us.write(ADA, "book.entry", build_charge(str(last_month), b"Flat 1", b"Flat 2", b"Flat 3"))
    return Scene(
        path="/year",
        form="#due",
        typed={"[value='1000 Flat 3']": False},
        change=lambda: us.say(ADA, "book.entry", build_charge(format_day(0), b"Flat 1")),
        kind="book.entry",
        read=lambda body: [name for kind, name, _ in body["lines"] if kind == "home"],
        before=[b"Flat 1", b"Flat 2"],
        after=None,
        words="no longer",
    )


@scene
def prepare_pledges(us: Stage) -> Scene:
    tellers = [TellerTasks(us.world.council, us.world.teller.seed, PunctualWitness())]
    question = to_builtins(build_pledge_question([("", 4000)], 3, secret=False))
    ballot = open_ballot(us.world, tellers, question, title="The roof")
    for who in (ADA, BEN):
        cast_in_ballot(us.world, ballot, who, [2000, 0, 0])
    run_tellers(us.world, tellers, 700)
    us.write(ADA, "book.entry", build_charge(format_day(0), b"Flat 1"))

    def charge() -> None:
        path = f"/v1/councils/{format_operation_id(us.world.council.id)}/year/ask/{format_operation_id(ballot)}"
        for draft in us.hall.node.ask("GET", f"{path}?unit=EUR"):
            body = {name: value for name, value in draft.items() if value is not None and name != "text"}
            body["lines"] = [[kind, bytes.fromhex(name), amount] for kind, name, amount in draft["lines"]]
            body["on"] = parse_operation_id(draft["on"])
            if "mark" in body:
                body["mark"] = bytes.fromhex(body["mark"])
            us.say(ADA, "book.entry", body, ballot)

    typed = {"[name=months]": "a year: one twelfth each month"}
    return Scene("/year", "[data-act=duePromised]", typed, charge, "book.entry", bool, True, None, "no longer")


def prepare_midnight(us: Stage, path: str, act: str, typed: dict[str, str | bool]) -> Scene:
    form = f"[data-act={act}]"
    days = format_day(0), format_day(1)
    return Scene(path, form, typed, us.pass_midnight, "book.entry", lambda body: body["day"], *days, "a new day")


@scene
def prepare_count(us: Stage) -> Scene:
    return prepare_midnight(us, "/till", "counted", {"[name=amount]": "20 EUR"})


@scene
def prepare_household(us: Stage) -> Scene:
    return prepare_midnight(us, "/year", "dueOf", {"#home": "Flat 7", "#gives": "20 EUR"})


@scene
def prepare_gift(us: Stage) -> Scene:
    entry = write_entry(us.world, ADA, (ADA, 120), (BEN, -120), unit="min", day=format_day(-10))
    us.write(BEN, "book.sign", {"entries": [entry]}, entry)
    return prepare_midnight(us, "/hours", "gift", {"#whom": "Cleo", "#wish": "Get well"})


# --- meetings ---


def hold_meeting(us: Stage) -> tuple[str, bytes, Callable[[bytes], None]]:
    """Begin a meeting about the roof. Return its path, that topic, and a function with which Ben turns to a topic."""
    meeting = us.write(ADA, "meet.call", {"at": read_time() - HOUR_MS})
    roof = us.write(BEN, "meet.point", {"title": 0}, texts=("The roof",))
    us.write(ADA, "meet.hold", {"on": meeting, "begun": read_time() - HOUR_MS}, meeting)
    path = f"/meet/{format_operation_id(meeting)}"

    def turn_to(topic: bytes) -> None:
        address = f"/c/{format_operation_id(us.world.council.id)}{path}/live"
        for fields in ({"does": "lead"}, {"does": "point", "what": format_operation_id(topic)}):
            gesture = sign_gesture(BEN, us.world.council.id, address, fields)
            assert post_json(us.hall, address, gesture, **sign_in_headers(us.hall, BEN)).status == 200

    return path, roof, turn_to


@scene
def prepare_end_of_meeting(us: Stage) -> Scene:
    path, roof, turn_to = hold_meeting(us)
    return Scene(
        path=path,
        form="[data-act=endMeeting]",
        typed={"#room": "2"},
        change=lambda: turn_to(roof),
        kind="meet.note meet.hold",
        read=get_topic,
        before=b"",
        after=roof,
        words="The roof",
    )


@scene
def prepare_note(us: Stage) -> Scene:
    path, roof, turn_to = hold_meeting(us)
    typed = {"#sentence": "It leaks."}
    return Scene(
        path,
        "#sentences",
        typed,
        lambda topic=roof: turn_to(topic),
        "meet.note",
        get_topic,
        b"",
        roof,
        "About: The roof",
    )


def get_topic(body: dict[str, Any]) -> bytes:
    return body.get("about") or b""
