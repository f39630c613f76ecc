"""Run a demonstration council of three neighbours, each with their own node and pages, in which to try out an app.

An app is one HTML file that a member has attached to a proposal for everyone to use.
"""

import contextlib
import secrets
from dataclasses import dataclass, field
from pathlib import Path
from threading import Thread
from typing import Final

from folkmoot.client.enrolment import get_node_proofs
from folkmoot.errors import Refused
from folkmoot.runtime.demo.people import BrowserSignIn, Neighbour, OperationBatch, found_council
from folkmoot.runtime.demo.village import DemoNetwork
from folkmoot.views.schemas import FollowAsked, JoinAnswer, JoinNode, NodeAnswer
from folkmoot_protocol.council.charter import NEWEST_RULES, create_charter
from folkmoot_protocol.council.operations.kinds import Admit, EnrolNode, Move
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import derive_public_key

_PEOPLE: Final = ("Ana", "Ben", "Cleo")


@dataclass(slots=True)
class AppTrial:
    """A demonstration council of three neighbours in which an app can be tried.

    An app is one HTML file that a member has attached to a proposal. Browsers can sign in as each neighbour.
    """

    village: DemoNetwork
    people: dict[str, Neighbour] = field(default_factory=lambda: {name: Neighbour(name) for name in _PEOPLE})
    council: bytes = b""
    proposal: bytes = b""

    def begin(self, app: Path) -> None:
        """Start three nodes with one council, and add the app (one HTML file) to it.

        app: the app's file. The nodes read it again each time that the app is opened, so that changes are visible at
        once.
        """
        self.village.build(_PEOPLE)
        for home in self.village.homes.values():
            folder = home.folder / "hall"
            folder.mkdir(exist_ok=True, mode=0o700)
            (folder / "trying.html").symlink_to(app.resolve())
        self._found_council()
        batch = OperationBatch(self.village["Ana"].client(), self.council)
        self._admit_neighbours(batch)
        self._add_app(batch, app.stem)
        self._add_nodes(batch)

    def addresses(self) -> dict[str, str]:
        """Return an address for each neighbour: name -> URL.

        A browser that opens it can sign for that neighbour from then on, and shows the app.
        """
        urls = {}
        for name in _PEOPLE:
            sign_in = BrowserSignIn(self.village[name].client(), self.council, self.people[name])
            address = sign_in.address()
            Thread(target=_enrol_browsers, args=(sign_in, address), daemon=True).start()
            app_path = f"{format_operation_id(self.council)}/a/{format_operation_id(self.proposal)}"
            urls[name] = address.replace("#", f"?c={app_path}#")
        return urls

    def _found_council(self) -> None:
        charter = create_charter(
            "working-group",
            "Mill Street",
            "We try an app.",
            durations={"notice": 0, "grace": 1},
            limits={"devices": 64},  # the number of browsers that one neighbour can have
            rules=[NEWEST_RULES],
            size={"min": 2, "max": 24, "reason": "a trial"},
        )
        home = self.village["Ana"].client()
        self.council = found_council(self.people["Ana"], charter, home, home)

    def _admit_neighbours(self, batch: OperationBatch) -> None:
        """Let Ana invite and admit the other two people. Her signature is enough while she is the only member."""
        secret = secrets.token_bytes(32)
        ana = self.people["Ana"]
        others = [self.people[name] for name in _PEOPLE[1:]]
        batch.load_draft()
        depth = batch.depth
        invitation = batch.sign_operation(
            ana, "council.invite", {"key": derive_public_key(secret), "uses": len(others)}
        )
        requests = [person.request(self.council, invitation, depth, secret) for person in others]
        for request in sorted(requests, key=lambda request: request.operation.id):
            batch.add(request)
        batch.submit()
        batch.load_draft()
        for request in requests:
            motion = Move(Admit(request.operation.id)).data()
            batch.sign_operation(ana, "motion.move", motion, needs=[request.operation.id])
        batch.submit()
        expected = len(_PEOPLE)
        self.village.wait_until(
            self.village["Ana"], format_operation_id(self.council), lambda: len(batch.memberships()) == expected
        )

    def _add_app(self, batch: OperationBatch, title: str) -> None:
        """Submit a proposal with an empty HTML page as a placeholder for the app that is being tried out.

        The nodes serve the author's local file in place of this attachment.
        """
        batch.load_draft()
        body = {"title": 0, "text": 1, "files": [2]}
        page = "<!doctype html>"
        self.proposal = batch.sign_operation(self.people["Ana"], "proposal.open", body, title, "We try this app.", page)
        batch.submit()

    def _add_nodes(self, batch: OperationBatch) -> None:
        """Add the nodes of the other two people to the council, and let these nodes fetch its log."""
        memberships = batch.memberships()
        batch.load_draft()
        for name in _PEOPLE[1:]:
            proofs = get_node_proofs(self.village[name].client(), memberships[name])
            body = EnrolNode(bytes.fromhex(proofs.node), bytes.fromhex(proofs.node_possession), proofs.addresses)
            batch.sign_operation(self.people[name], "node.enrol", body.data())
        batch.submit()
        ana = self.village["Ana"].client().get("/v1/node", NodeAnswer)
        ana_node = JoinNode(peer=ana.peer, addresses=[address.partition("/p2p/")[0] for address in ana.addresses])
        for name in _PEOPLE[1:]:
            request = FollowAsked(council=format_operation_id(self.council), nodes=[ana_node])
            self.village[name].client().post("/v1/following", request, JoinAnswer)
        self.village.wait_until_synced(format_operation_id(self.council))


def _enrol_browsers(sign_in: BrowserSignIn, address: str) -> None:
    """Register each browser that opens `address` as a device of one demonstration member, until the node stops."""
    with contextlib.suppress(Refused, OSError):
        while True:
            sign_in.enrol_browser(address)
            sign_in.address(address)
