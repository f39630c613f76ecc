"""The federation of the Mill Street demonstration: two more communes, and a question that the street has to answer."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Final

from folkmoot.client.person import Person
from folkmoot.client.teller_offers import set_stays_on
from folkmoot.runtime.demo.federation_councils import SHORT_CHARTER, VALLEY, run_in_parallel, start_federation
from folkmoot.runtime.demo.people import Neighbour, OperationBatch
from folkmoot.runtime.demo.village import DemoNetwork
from folkmoot.views.schemas.endorsements import EndorsementsAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

OTHER_COMMUNES: Final = {"Barn": ("Bea", "Carl", "Dora"), "Quay": ("Gil", "Hana", "Idris")}
"""Each commune with its people. The first is its delegate."""
TITLE: Final = "A ferry for the valley"
_TEXT: Final = "One boat, three landings, free for all who live here. Each commune pays by its number of people."
_TERM: Final = timedelta(days=180)


@dataclass(frozen=True, slots=True)
class StreetFederation:
    """Brings Mill Street into a federation, with Ana as its delegate. Her key has to be on her own node.

    batch, people: those of Mill Street.
    """

    village: DemoNetwork
    batch: OperationBatch
    people: Mapping[str, Neighbour]

    def play(self) -> None:
        """Found and start the federation, and put a question to its communes."""
        communes = list(run_in_parallel(OTHER_COMMUNES, self._found_commune).values())
        founder = self._open_people("Barn")[0]
        valley = founder.found(VALLEY, template="federation", endorsement={"threshold": "at_least:2/3"})
        invitation = founder.at(VALLEY).invite_councils()
        for name in ("Hall", *OTHER_COMMUNES):
            set_stays_on(self.village[name].client(), True)
        run_in_parallel(OTHER_COMMUNES, lambda name: self._join_commune(name, invitation))
        self._join_street(invitation)
        start_federation(founder, [format_operation_id(self.batch.council), *communes])
        self.village.wait_until_synced(valley)
        self._ask(valley)

    def _open_people(self, commune: str) -> list[Person]:
        return [self.village[commune].open_person(name) for name in OTHER_COMMUNES[commune]]

    def _found_commune(self, name: str) -> str:
        self.village[name].create_keys(*OTHER_COMMUNES[name])
        founder, *others = self._open_people(name)
        return founder.found(name, *others, template="working-group", **SHORT_CHARTER)

    def _join_commune(self, name: str, invitation: str) -> None:
        delegate, other, _ = self._open_people(name)
        first = delegate.at(name)
        second = other.at(name)
        second.wait_for(second.assent(first.federate(invitation)))
        second.assent(first.mandate(delegate.stand(name, invitation), term=_TERM))

    def _join_street(self, invitation: str) -> None:
        ana = self.village["Ana"].open_person("Ana")
        street = format_operation_id(self.batch.council)
        self.village.wait_until_synced(street, ["Hall", "Ana"])
        member = ana.at(street)
        member.wait_for(self._agree(member.federate(invitation), 16))
        member.wait_for(self._agree(member.mandate(ana.stand(street, invitation), term=_TERM), 13))

    def _agree(self, motion: str, number: int) -> str:
        """Let this number of neighbours agree to a motion by Ana, and return its id. Nina is not among them."""
        id = parse_operation_id(motion)
        self.village.wait_until_synced(format_operation_id(self.batch.council), ["Hall", "Ana"])
        self.batch.load_draft(id)
        for name in [name for name in self.people if name not in ("Ana", "Nina")][:number]:
            self.batch.sign_operation(self.people[name], "motion.assent", {"motion": id}, needs=[id])
        self.batch.submit()
        return motion

    def _ask(self, valley: str) -> None:
        """Let two delegates put a text from Quay to the communes. Quay agrees, and Mill Street lacks Nina's yes."""
        gil, hana, idris = self._open_people("Quay")
        ana = self.village["Ana"].open_person("Ana")
        draft = hana.at("Quay").propose(TITLE, _TEXT)
        hana.at("Quay").propose_up(draft)
        proposal = gil.at(VALLEY).propose_up(draft)
        ana.at(VALLEY).assent(proposal)
        self.village.wait_until(self.village["Hall"], valley, self._is_asked)
        self.village.wait_until_synced(valley)
        idris.at("Quay").assent(hana.at("Quay").endorse(proposal, "yes"))
        self._agree(ana.at(format_operation_id(self.batch.council)).endorse(proposal, "yes"), 11)

    def _is_asked(self) -> bool:
        answer = self.batch.client.get(f"{self.batch.path}/endorsements", EndorsementsAnswer)
        return any(row.endorsement.state == "asked" for row in answer.asked)
