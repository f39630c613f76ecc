"""Build the vectors of assemblies that are called with `assembly.convene`: rounds, holds, refusals and certificates."""

from collections.abc import Callable
from functools import partial
from typing import Any, Final
from unittest.mock import patch

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import decode_envelope
from folkmoot_protocol.tellers.agreement_steps import Timeouts
from tests.support.assemblies.assembly_certificates import certify
from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.assemblies.convened_evenings import ConvenedEvening
from tests.support.councils.council_replicas import Computer, Program
from tests.support.councils.small_councils import Teller
from tests.unit.council.assembly import test_convened_files, test_convened_refusals, test_text_holds
from tests.vectors.certificates import is_valid_without_recount, show_certificate
from tests.vectors.council_vectors import build_council_vector

__all__ = ["build_convened_vectors"]

_TWO_CHAIRS: Final = (
    "-31 10:00 council sets Ana=9", "-30 10:00 Eve writes rules", "-30 10:00 Eve writes songs", "-22 10:00 Dov asks songs 4320",
    "-22 11:00 council appoints Ana Ben", "-21 18:00 Ana calls board=election,2,Ben house=stakes:rules+ party=ordinary:songs auditor=election",
    "-20 10:00 Ana,Ben,Cleo,Dov vote songs? yes", "-10 10:00 council adopts rules", "-9 10:00 Ben leaves", "-8 10:00 Ben returns",
    "-7 10:00 council appoints Ana Ben", "0 20:00 T3 sleeps",
    "0 20:05 Ana opens board 5 Cleo/nobody ~T1", "0 20:05 Gil opens board 6 Eve/nobody ~T2", "0 20:07 Ana,Ben,Cleo,Dov vote board Cleo+Eve",
    "0 20:15 Ana opens house 5", "0 20:16 Ana,Ben,Cleo,Dov vote house no", "0 20:15 Ana opens party 5", "0 20:16 Ana votes party yes",
    "0 20:24 Eve changes rules", "0 20:25 Ana opens house 5", "0 20:26 Ben,Cleo,Dov,Eve vote house yes",
    "0 20:25 Ana opens board 5 Cleo/Dov/nobody", "0 20:26 Ana opens board 5 Dov/Eve/nobody seats=2",
    "0 20:27 Ana opens board 5 Olga/nobody", "0 20:28 Ana,Ben,Cleo,Dov vote board Olga", "0 20:29 Olga leaves",
    "0 20:55 Ana opens auditor 5 secret Dov/Eve/nobody after=party", "0 20:56 Ana votes auditor Eve", "0 20:56 Ben,Cleo vote auditor Dov>Eve>nobody",
    "4 10:00 council adopts rules",
)  # fmt: skip
_OVERTAKEN: Final = (
    "-30 10:00 Eve writes rules", "-22 20:07 Dov asks rules 31680", "-21 10:00 Eve changes rules",
    "-21 18:00 Ana calls house=statutes:rules yard=statutes:rules", "-20 10:00 Dov,Eve,Finn,Gil vote rules? yes",
    "0 20:05 Ana opens house 5", "0 20:05 Ana opens yard 6", "0 20:06 Ana,Ben,Cleo,Dov vote house yes", "0 20:06 Ana,Ben,Cleo,Dov vote yard yes",
)  # fmt: skip


class _HastyProgram(Program):
    TellerTasks = staticmethod(partial(TellerTasks, timeouts=Timeouts(precommit=0)))


class _HastyEvening(ConvenedEvening):
    """An assembly whose tellers do not wait at the end of a round.
    The times in the published vectors depend on that.
    """

    def add(self, name: str, teller: Teller | None = None, like: str = "", program: Program | None = None) -> Computer:
        return super().add(name, teller, like, _HastyProgram())


def _refuse_operations() -> ConvenedEvening:
    evening = test_convened_refusals.begin_convened()
    test_convened_refusals.check_refusals(evening)
    return evening


@patch.object(ConvenedEvening, "version", "folkmoot/6")  # so that a new version of the rules changes no file
def build_convened_vectors() -> dict[str, dict[str, Any]]:
    """Return the vectors by the names of their files."""
    rounds, chairs = ConvenedEvening(test_convened_files.ROUNDS), _HastyEvening(_TWO_CHAIRS, "3-absence", shares=1)
    stories: dict[str, tuple[str, Callable[[], AssemblyEvening]]] = {
        "rounds": ("An election in three rounds, a text that is rejected and then changed, a vote that too few attend, and barred people.", lambda: rounds),
        "chairs": ("Two chairs open one election, a winner leaves, a further round lacks shares, a second call follows another item, a secret election has rankings, and members agree to held and rejected texts.", lambda: chairs),
        "overtaken": ("An ordinary ballot adopts a version during the assembly's vote on another, which replaces it. A second item on that text then lapses.", lambda: ConvenedEvening(_OVERTAKEN)),
        "invalid": ("Calls, openings and votes that have no effect, each because of one rule, and others that have one.", _refuse_operations),
        "older": ("An `assembly.call` goes on after its council has moved to `folkmoot/6`.", test_convened_refusals.hold_older_call),
        "back": ("A council returns to `folkmoot/5` during an assembly.", test_convened_refusals.return_to_older_rules),
        "tellers": ("One of four tellers signs the end of a hold, and then becomes the only one.", test_text_holds.shrink_tellers),
        "replaced": ("The members replace a teller that holds two texts, one of them for a distant assembly.", test_text_holds.replace_teller),
    }  # fmt: skip
    vectors = {}
    for name, (what, play) in stories.items():
        first, *others = map(decode_envelope, play()["street"].log)
        vectors[f"council-convene-{name}"] = build_council_vector(f"{what} See 18.10.", first, others)
    shown = [("rounds", rounds, "board"), ("rounds", rounds, "discharge"), ("chairs", chairs, "auditor")]
    vectors["certificates-convene"] = {
        "what": "Certificates of votes on the items of an `assembly.convene` (18.10), as in `certificates.json`.",
        "certificates": [show_certificate(f"council-convene-{name}", certify(*vote)) for name, *vote in shown],
        "refused": [
            {"why": why, "rule": rule, "counting": is_valid_without_recount(one.encode()), "file": one.encode().hex()}
            for why, rule, one in test_convened_files.list_forgeries(rounds)
        ],
    }
    return vectors
