"""Turn changes in this node's councils into the API's stream of server-sent events."""

from collections.abc import AsyncGenerator, Iterator

import msgspec
import trio
from litestar.response.sse import ServerSentEventMessage

from node.api.messages.effects import build_effects
from node.api.messages.operations import describe_operation
from node.api.messages.people import PeopleNames
from node.api.queries.ballots import build_ballot_line
from node.api.queries.join_requests import build_join_answer
from node.api.schemas import Answer, EpochEvent, OperationEvent
from node.api.schemas.ballots import BallotEvent
from node.api.schemas.events import AttachmentEvent, ErasedEvent, ForgottenEvent, JoiningEvent, MissedEvent, MomentEvent
from node.councils.council_service import CouncilService
from node.councils.event_feed import AttachmentsArrived, CouncilEvent, MissedEvents, Subscription
from protocol.council import operation_outcomes
from protocol.council.council import Council
from protocol.ids import format_operation_id

_BATCH_DELAY = 0.05  # seconds
# After this many seconds without an event, a keepalive is sent, so that clients notice when a node is gone.
_KEEPALIVE_INTERVAL = 10.0


async def stream_changes(
    service: CouncilService, subscription: Subscription
) -> AsyncGenerator[ServerSentEventMessage, None]:
    """Yield a `changed` event without details whenever anything changes, at most about 20 times a second.

    This is for clients that reload the state after each event. The first event, `ready`, carries the id of the initial
    state, and each `changed` the id of the new one. A client that has already seen that state need not reload it.
    """
    with subscription:
        changed = service.changed
        yield _build_message("ready", MomentEvent(moment=service.state_id))
        while True:
            try:
                event = await wait_for_event(subscription, changed)
            except StopAsyncIteration:
                return
            changed = service.changed
            if event is None:
                yield _build_message("alive", MomentEvent())
                continue
            yield _build_message("changed", MomentEvent(moment=service.state_id))
            # Receiving a log causes thousands of events. Merge them, since one reload afterwards covers them all.
            await trio.sleep(_BATCH_DELAY)
            subscription.drain()


async def stream_events(
    service: CouncilService, subscription: Subscription
) -> AsyncGenerator[ServerSentEventMessage, None]:
    """Yield a subscription's events as server-sent events, until the node stops.

    The first event is `ready`, and `alive` is sent in quiet periods. A `joining` event is added whenever this node's
    requests to join councils change, since these are not part of any council's log.
    """
    with subscription:
        joining = service.list_pending_joins()
        changed = service.changed
        yield _build_message("ready", MomentEvent())
        while True:
            try:
                event = await wait_for_event(subscription, changed)
            except StopAsyncIteration:
                return
            changed = service.changed
            if joining != (joining := service.list_pending_joins()):
                requests = [build_join_answer(service, pending) for pending in joining]
                yield _build_message("joining", JoiningEvent(joining=requests))
            if isinstance(event, MissedEvents):
                yield _build_message("missed", MissedEvent(count=event.count))
            elif isinstance(event, CouncilEvent):
                for message in _build_event_messages(service, event):
                    yield message
            elif event is None:
                yield _build_message("alive", MomentEvent())


async def wait_for_event(
    subscription: Subscription, changed: trio.Event, timeout: float | None = None
) -> CouncilEvent | MissedEvents | bool | None:
    """Wait for the subscription's next event, and return it.

    Returns False if `changed` was set first, and None on timeout. Raises `StopAsyncIteration` if the subscription has
    ended.

    timeout: the timeout in seconds. It is capped at the interval between `alive` events, which is also the default.
    """
    received: list[CouncilEvent | MissedEvents] = []
    ended: list[StopAsyncIteration] = []
    async with trio.open_nursery() as nursery:

        async def receive_event() -> None:
            try:
                received.append(await anext(subscription))
            except StopAsyncIteration as end:
                ended.append(end)
            nursery.cancel_scope.cancel()

        async def wait_for_change() -> None:
            await changed.wait()
            # Changes to a council arrive as events too, so give such an event the chance to be received first.
            await trio.lowlevel.checkpoint()
            nursery.cancel_scope.cancel()

        nursery.cancel_scope.deadline = trio.current_time() + min(
            _KEEPALIVE_INTERVAL, _KEEPALIVE_INTERVAL if timeout is None else timeout
        )
        nursery.start_soon(receive_event)
        nursery.start_soon(wait_for_change)
    if ended:
        raise ended[0]
    if received:
        return received[0]
    return False if changed.is_set() else None


def _build_message(name: str, data: Answer) -> ServerSentEventMessage:
    return ServerSentEventMessage(event=name, data=msgspec.json.encode(data).decode())


def _build_event_messages(service: CouncilService, event: CouncilEvent) -> Iterator[ServerSentEventMessage]:
    council = service.get_council(event.council)
    id_text = format_operation_id(council.id)
    match event.event:
        case operation_outcomes.OperationAdded(id, kind, without_effect):
            yield _build_message(
                "operation",
                OperationEvent(
                    council=id_text,
                    operation=format_operation_id(id),
                    kind=kind,
                    words=describe_operation(service, council, id, kind),
                    without_effect=None if without_effect is None else without_effect.message,
                ),
            )
            if without_effect is None and (ballot_event := _build_ballot_event(service, council, id, kind)) is not None:
                yield _build_message("ballot", ballot_event)
        case operation_outcomes.EpochEntered(number, digest, effects):
            names = PeopleNames(service, council)
            yield _build_message(
                "epoch",
                EpochEvent(
                    council=id_text,
                    number=number,
                    digest=digest.hex(),
                    effects=build_effects(service, council, names, effects),
                ),
            )
        case AttachmentsArrived(operation, indices):
            arrived = AttachmentEvent(
                council=id_text, operation=format_operation_id(operation), attachments=sorted(indices)
            )
            yield _build_message("attachment", arrived)
        case operation_outcomes.AttachmentsErased(operation, indices):
            erased = ErasedEvent(council=id_text, operation=format_operation_id(operation), attachments=sorted(indices))
            yield _build_message("erased", erased)
        case operation_outcomes.OperationsForgotten(operations):
            ids = [format_operation_id(id) for id in operations]
            yield _build_message("forgotten", ForgottenEvent(council=id_text, operations=ids))


def _build_ballot_event(service: CouncilService, council: Council, id: bytes, kind: str) -> BallotEvent | None:
    """Return an extra event if an operation has opened a ballot or certified its result, otherwise None.

    id, kind: the operation's id and kind.
    """
    ballots, names = council.box.ballots, PeopleNames(service, council)
    if kind in ("ballot.open", "assembly.open") and id in ballots:
        line = build_ballot_line(service, council, names, ballots[id])
        text = f"{line.opener.name} opened the vote '{line.title or 'without a title'}'"
        return BallotEvent(council=format_operation_id(council.id), what="opened", words=text, ballot=line)
    if kind == "teller.certify":
        for ballot in ballots.values():
            # Several tellers may send the same certificate. Only the first one is reported.
            if list(ballot.certificates) == [id]:
                line = build_ballot_line(service, council, names, ballot)
                text = f"the vote '{line.title or 'without a title'}': {line.words}"
                return BallotEvent(council=format_operation_id(council.id), what="result", words=text, ballot=line)
    return None
