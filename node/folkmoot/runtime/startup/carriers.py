"""Create and start the parts of a node that connect its councils with their parent councils."""

import logging
from functools import partial

import trio

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.federation.answer_ballots import AnswerBallots
from folkmoot.engine.federation.argument_delivery import ArgumentCarrier
from folkmoot.engine.federation.decision_delivery import DecisionCarrier
from folkmoot.engine.federation.endorsement_ballots import EndorsementBallots
from folkmoot.engine.federation.epoch_delivery import EpochCarrier
from folkmoot.engine.federation.head_count_delivery import HeadCountCarrier
from folkmoot.engine.federation.parent_councils import ParentFollower, list_parent_nodes
from folkmoot.engine.federation.parent_tellers import ParentTellerRecorder
from folkmoot.engine.federation.recounts import Recounts
from folkmoot.engine.federation.seat_applications import SeatApplicationExchange
from folkmoot.engine.federation.teller_offers import sign_offer
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.p2p.above import ABOVE_PROTOCOL, answer_member
from folkmoot.engine.p2p.application_reports import APPLIED_PROTOCOL, ApplicationReports
from folkmoot.engine.p2p.peer_connections import PeerConnections
from folkmoot.engine.p2p.peer_routes import strip_peer_id
from folkmoot.engine.p2p.results import ResultExchange
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.p2p.seat_applications import APPLY_PROTOCOL
from folkmoot.engine.p2p.seat_applications import answer_application as receive_application
from folkmoot.engine.p2p.seat_applications import send_application as deliver_application
from folkmoot.engine.tellers.last_minute import LastMinute
from folkmoot.engine.transport import Host
from folkmoot.engine.transport.errors import HostError
from folkmoot.runtime.startup.stored_state import StoredState
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.views.messages.federation.waiting_details import word_question, write_ballot_sheet
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.application_report import build_application_report
from folkmoot.views.queries.federation.asked import build_report
from folkmoot.views.queries.federation.member_answers import map_answers_to
from folkmoot.views.queries.federation.report_exchange import ReportExchange
from folkmoot_protocol.council.operations.kinds import TellerKeys
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot")


class Carriers:
    """The tasks that follow parent councils, and carry epochs, decisions, arguments and applications to them.

    rests: whether the node exits when idle. It then does not offer to count for a parent council.
    """

    def __init__(
        self,
        state: StoredState,
        host: Host,
        connections: PeerConnections,
        last_minute: LastMinute,
        intervals: RetryIntervals,
        *,
        rests: bool,
    ) -> None:
        service = state.service
        keys = state.keys
        waits = state.teller.recovery.is_waiting
        self._faults = faults = state.arrival_counts.faults
        self.epochs = EpochCarrier(service, keys.host_seed, keys.teller_seed, intervals.carry, faults)
        self._decisions = DecisionCarrier(service, keys.teller_seed, intervals.carry, faults, waits=waits)
        self._arguments = ArgumentCarrier(
            service,
            keys.host_seed,
            keys.teller_seed,
            lambda council, seat: PeopleNames(service, council).own_name(seat) or "",
            intervals.carry,
            faults,
            waits=waits,
        )
        map_answers = partial(map_answers_to, service)
        self._heads = HeadCountCarrier(
            service, keys.host_seed, keys.teller_seed, map_answers, intervals.carry, faults, waits=waits
        )
        self._endorsements = EndorsementBallots(service, keys.teller_seed, intervals.carry, faults, waits=waits)
        self._endorsements.word_effect = partial(word_question, service)
        self._answers = AnswerBallots(service, keys.teller_seed, intervals.carry, faults, waits=waits)
        self._answers.write_sheet = partial(write_ballot_sheet, service)
        self.recounts = Recounts(
            service,
            keys.teller_seed,
            intervals.carry,
            faults,
            waits=waits,
            find_time=state.teller.find_trusted_time,
            has_listened=last_minute.has_listened_for_answers,
        )
        self._applications = SeatApplicationExchange(
            service,
            partial(_send_application, host),
            host.list_connected_peers,
            lambda: host.peers_changed,
            intervals.every,
            faults,
            connections.contact,
            self.epochs.handle_application,
            None if rests else partial(_sign_offer, host, keys),
        )
        host.handle(
            APPLY_PROTOCOL,
            partial(receive_application, service.node, self._applications.receive_application),
            timeout=60,
        )
        self._application_reports = ApplicationReports(
            service,
            host,
            partial(build_application_report, service),
            partial(list_parent_nodes, service),
            intervals.every,
            connections.contact,
        )
        host.handle(APPLIED_PROTOCOL, self._application_reports.answer, timeout=60)
        report = partial(build_report, VisitorView(service))
        host.handle(ABOVE_PROTOCOL, partial(answer_member, service, report, connections.handle_violation), timeout=60)
        self.results = ResultExchange(
            host, ReportExchange(service), intervals, connections.contact, connections.handle_violation
        )
        self.follower = ParentFollower(service, faults)
        self._recorder = ParentTellerRecorder(
            service, keys.teller_seed, connections.list_peer_addresses, intervals.carry, faults, waits=waits
        )

    def start(self, nursery: trio.Nursery) -> None:
        """Start all tasks. One that fails is restarted, and does not affect the others."""
        askers = (self._endorsements, self._answers, self.recounts)
        for carrier in (self.epochs, self._decisions, self._arguments, self._heads, *askers):
            IsolatedNursery(nursery, "carrying", self._faults).keep_running(carrier.run)
        for part in (self.follower, self._recorder, self._applications, self._application_reports, self.results):
            IsolatedNursery(nursery, "following", self._faults).keep_running(part.run)


def _sign_offer(host: Host, keys: NodeKeys, parent: bytes) -> TellerKeys:
    """Return this node's offer to count for `parent`, without the names at which other nodes answer too."""
    addresses = [text for text in map(strip_peer_id, host.addresses) if text not in host.shared_addresses]
    return sign_offer(keys.teller_seed, host.peer, addresses, parent)


async def _send_application(host: Host, peer: bytes, parent: bytes, file_data: bytes) -> bool | Refusal:
    """Send a council's application to become a member of `parent` to a node of that council.

    Return whether it arrived, or the node's refusal.
    """
    try:
        refusal = await deliver_application(host, peer, parent, file_data)
    except (HostError, Malformed) as error:
        log.info("An application could not be submitted to %s: %s", format_node_key(peer), error)
        return False
    if refusal is not None:
        log.info("%s did not accept an application: %s", format_node_key(peer), refusal.message)
    return True if refusal is None else Refusal(refusal.rule, refusal.message)
