"""The agenda item, proxies and paths that tests of an assembly's pages share."""

from typing import Any

from folkmoot_protocol.ids import format_operation_id
from tests.support.assemblies.small_assemblies import AssemblyCouncil

ROOF = ("A new roof", "ordinary", None, None, False)


def build_assembly_path(call: bytes) -> str:
    """Return the path of an assembly's page within its council."""
    return f"/assembly/{format_operation_id(call)}"


def appoint_proxy(us: AssemblyCouncil, call: bytes, who: Any, to: Any, *replaced: bytes) -> bytes:
    """Let `who` appoint `to` as proxy, and return the operation's id.

    replaced: the id of an earlier appointment, if there is one.
    """
    more = {"replaces": replaced[0]} if replaced else {}
    body = {"call": call, "to": None if to is None else us.member(to), "revision": len(replaced), **more}
    return us.world.say(who, "proxy.give", body, (call, *replaced))
