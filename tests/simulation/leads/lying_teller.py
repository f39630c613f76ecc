"""One of a commune's four tellers tries to get another lead recorded than the members gave."""

from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import forge_epoch, insert_signed_epoch

LIES = ("invents", "ends", "omits", "is silent")


def find_liar(world):
    """Return the teller that can do most harm to the next epoch: the one that proposes first."""
    key = _get_agreement(world).proposer(0)
    return next(teller for teller in world.tellers if teller.key == key)


def tell_lie(world, lie, lead, earlier):
    """Propose a false or outdated record as the next epoch, vote for it, and try to publish it alone.

    lead: the entry that it `invents`. Without its choice and assents, it `ends` the lead.
    earlier: the heads on which it builds if it `omits` the latest operations.
    """
    if lie == "is silent" or _get_agreement(world).proposals:
        return
    record = _build_record(world, lie, lead, earlier)
    if record is None:
        return
    outcome = insert_signed_epoch(world, record, find_liar(world))
    assert not isinstance(outcome, InsertedOperation), "one teller made an epoch"
    proposal = _sign(world, "propose", {"valid_round": -1, "record": 0}, record.basis, (Content(b"", record.data),))
    _sign(world, "prevote", {"value": record.digest}, (proposal,))


def _get_agreement(world):
    return world.council.ballot_box.epoch(world.council.head.number).agreement


def _build_record(world, lie, lead, earlier):
    if lie == "omits":
        return world.council.compose(earlier)
    if lie == "ends":
        lead = {name: value for name, value in lead.items() if name not in ("choice", "assents")}
    return forge_epoch(world, [lead])


def _sign(world, sort, fields, needs, contents=()):
    link = world.council.branch.links[-1]
    body = {"of": link.digest, "instance": 0, "round": 0, **fields}
    deps = tuple(sorted({link.operation, *needs}))
    envelope = world.draft(find_liar(world).seed, f"teller.{sort}", body, contents=contents, deps=deps)
    assert isinstance(world.insert(envelope), InsertedOperation)
    assert envelope.operation.id not in world.council.without_effect, "the honest tellers have to hear the lie"
    return envelope.operation.id
