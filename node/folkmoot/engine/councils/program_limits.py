"""Restrict the kinds of operations that a program, such as a script, may sign on behalf of a member.

In councils whose rules are older than `folkmoot/5`, a program's key can sign everything that its member can. So only
this node enforces the limit, by refusing other operations from that key. There is no function that lifts a limit, since
the program itself could request that.
"""

import msgspec

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.storage.store import Store

_FACT_PREFIX = "program "


def limit_program(service: CouncilService, key: bytes, kinds: list[str]) -> list[str]:
    """Restrict which kinds of operations this node accepts from a program that signs for a member with `key`.

    Returns the kinds that are allowed from now on. A limit can only be narrowed: kinds that an earlier call excluded
    stay excluded.
    """
    previous = find_program_limit(service, key)
    allowed = sorted(set(kinds) if previous is None else set(kinds) & set(previous))
    service.save_fact(_FACT_PREFIX + key.hex(), msgspec.json.encode(allowed))
    return allowed


def find_program_limit(service: CouncilSource, key: bytes) -> list[str] | None:
    """Return the kinds of operations that this node lets a program, such as a script, sign on behalf of a member.

    None if there is no limit.

    key: the public key with which the program signs.
    """
    raw = service.load_fact(_FACT_PREFIX + key.hex())
    return None if raw is None else msgspec.json.decode(raw, type=list[str])


def copy_program_limits(older: Store, newer: Store) -> None:
    """Copy the limits that the store `newer` has lost from an older store of the same node."""
    for name, limit in older.load_facts(_FACT_PREFIX).items():
        if newer.load_fact(name) is None:
            newer.save_fact(name, limit)
