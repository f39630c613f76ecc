"""A council that holds elections, and saves each as a log, a certificate, an assembly's proof and a trace."""

from msgspec.structs import replace

from folkmoot.engine.serialization.log_export import LogHead
from folkmoot_protocol.council.assembly.assembly_file import build_assembly_file
from folkmoot_protocol.council.federation.trace_legs import build_first_leg
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace
from folkmoot_protocol.light_client.trace_leg import TraceLeg
from folkmoot_protocol.log.operation import Envelope
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import World
from tests.support.replication.log_files import pack_log
from tests.vectors.council_histories import cast_in_ballot

__all__ = ["SavingCouncil", "export_log"]


def export_log(world: World) -> bytes:
    """Return a council's log as `moot export` writes it."""
    head = LogHead(world.council.id, len(world.said), world.council.digest())
    return b"".join(pack_log(head, ((envelope, ()) for envelope in world.said)))


class SavingCouncil(AssemblyCouncil):
    """Two of these with the same name have the same id, so different votes give rival histories."""

    def load(self, id: bytes) -> Envelope:
        return next(envelope for envelope in self.world.said if envelope.operation.id == id)

    def elect(self, office: str, *, wins: bool = True) -> dict[str, bytes]:
        """Hold an assembly at which Ben stands for an office. Return its files by their kind."""
        call = self.call((f"Our {office}", "schulze-winning/1", None, office, False))
        self.reach(call)
        ballot = self.open(call, 0)
        for who in (ADA, BEN, CYD):
            cast_in_ballot(self.world, ballot, who, [[0], [1]] if wins else [[1], [0]])
        self.wait(3 * MINUTE)
        council = self.world.council
        proof = build_assembly_file(council.assemblies[call], council.branch.links, self.load, casts=True)
        return {**self.save(ballot), "assembly": proof.encode()}

    def save(self, id: bytes) -> dict[str, bytes]:
        """Return the log, and the certificate and the trace of a ballot."""
        ballot = self.world.council.ballot_box.ballots[id]
        leg = build_first_leg(self.world.council, self.load, ballot)
        assert ballot.final is not None
        assert isinstance(leg, TraceLeg), leg
        certificate = build_certificate(ballot, ballot.final, self.load, casts=True)
        return {
            "log": export_log(self.world),
            "certificate": replace(certificate, opening=self.load(id).encode()).encode(),
            "trace": Trace(1, TRACE_FORMAT, [leg], None).encode(),
        }
