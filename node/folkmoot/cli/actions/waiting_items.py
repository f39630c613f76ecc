"""List what a bare `moot vote` goes through: the pending items that one answer settles, and a federation's start."""

import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from msgspec.structs import replace

from folkmoot.cli.actions.federation.start_steps import fetch_pending_start
from folkmoot.cli.actions.pending_items import list_relevant_councils
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.client import Client
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.messages.answer_steps import Step, find_step
from folkmoot.views.schemas import CouncilLine, MotionAnswer
from folkmoot.views.schemas.pending import TurnAnswer

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Person


@dataclass(frozen=True, slots=True)
class WaitingItem:
    """What a person answers at once.

    home: the council in which she signs.
    turns: all requests to join; the motions to join and for the delegate; none for a start; otherwise one.
    """

    step: Step
    home: CouncilLine
    turns: Sequence[TurnAnswer] = ()

    @property
    def key(self) -> tuple[str, ...]:
        """What identifies the item from one listing to the next."""
        if self.step in ("requests", "start"):
            return self.home.council, self.step
        return self.home.council, self.turns[-1].id


@dataclass(frozen=True, slots=True)
class Waiting:
    """What waits for one person.

    items: the most urgent first.
    others: the number of pending items that take more than an answer, such as a task.
    unstarted: the ids of her federations that cannot start yet.
    """

    items: list[WaitingItem]
    others: int
    unstarted: list[str]


def fetch_waiting(client: Client, person: "Person") -> Waiting:
    """Return what waits for a person in all her councils."""
    items = list[WaitingItem]()
    starts = list[WaitingItem]()
    unstarted = list[str]()
    others = 0
    for line, members, _ in list_relevant_councils(client, [person]):
        path = f"/v1/councils/{line.council}/turns"
        turns = [turn for id in members for turn in client.get(path, list[TurnAnswer], membership=id, each="true")]
        if (plan := fetch_pending_start(client, line)) is not None:
            turns = [turn for turn in turns if turn.kind != "seat"]  # Granting one seat would rule out the start.
            if plan.obstacle is None:
                starts.append(WaitingItem("start", line))
            else:
                unstarted.append(line.council)
        items += _group_turns(client, line, turns)
        others += sum(turn.section == "waiting" and find_step(turn) is None for turn in turns)
    items.sort(key=lambda item: (item.turns[0].urgency, item.turns[0].until or item.turns[0].time))
    return Waiting([*items, *starts], others, unstarted)


def _group_turns(client: Client, line: CouncilLine, turns: Sequence[TurnAnswer]) -> Iterator[WaitingItem]:
    # Each person who is admitted alone raises the majority for the next.
    if requests := [turn for turn in turns if find_step(turn) == "requests"]:
        yield WaitingItem("requests", line, requests)
    pairs = _pair_joining(client, line, turns)
    yield from pairs
    paired = [turn for pair in pairs for turn in pair.turns]
    for turn in turns:
        step = find_step(turn)
        if step is not None and step != "requests" and turn not in paired:
            yield WaitingItem(step, line, [turn])


def _pair_joining(client: Client, line: CouncilLine, turns: Sequence[TurnAnswer]) -> list[WaitingItem]:
    """Return an item for each proposed delegate in a federation that the council is asked to join."""
    shared = [turn for turn in turns if turn.kind == "motion" and turn.page.startswith("together/")]
    kinds = {turn.id: fetch_motion(client, turn).kind for turn in shared}
    joins = {turn.page: turn for turn in shared if kinds[turn.id] == "join"}
    mandates = [turn for turn in shared if kinds[turn.id] == "mandate" and turn.page in joins]
    return [WaitingItem("joining", line, [joins[turn.page], turn]) for turn in mandates]


def fetch_motion(client: Client, turn: TurnAnswer) -> MotionAnswer:
    """Return the motion that a pending item is about."""
    return client.get(f"/v1/councils/{turn.council}/motions/{turn.id}", MotionAnswer)


def unquote_title(turn: TurnAnswer) -> TurnAnswer:
    """Return a pending item without the quotation marks around an endorsement's title, so that it can get others."""
    is_quoted = turn.kind == "ask" or (turn.kind == "endorse" and sys.stdout.isatty())
    if is_quoted and turn.title and turn.title[0] == turn.title[-1] == "'":
        return replace(turn, title=turn.title[1:-1])
    return turn


def format_person_option(caller: CommandContext) -> str:
    """Return the option that names the person in a suggested command. Empty if she is the only one here."""
    return f" --as {quote_argument(caller.person())}" if len(caller.keystore().names()) > 1 else ""


def suggest_walk(client: Client, person: "Person", *, is_shared: bool) -> list[str]:
    """Return the lines that point to a bare `moot vote`. Empty in a pipe, and if it has nothing for this person.

    is_shared: whether other people have keys on this computer too.
    """
    if not (is_read_at_terminal() and fetch_waiting(client, person).items):
        return []
    option = f" --as {quote_argument(person.name)}" if is_shared else ""
    return ["", f"To answer what waits, one by one: moot vote{option}"]
