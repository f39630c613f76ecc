"""Read the effect that the opening of a ballot names."""

import msgspec

from .kinds import Effect, Elect
from .seats import ElectDelegates, Resume

__all__ = ["read_effect"]


class _EffectHolder(msgspec.Struct, array_like=True):
    """A wrapper for decoding a ballot's effect (the change that it would make, such as an admission) faster.

    msgspec caches how to decode a struct, but analyses a bare union again in each call.
    """

    effect: Effect | Elect | ElectDelegates


def read_effect(data: object) -> Effect | Elect | ElectDelegates | None:
    """Return the effect that a ballot would have, such as an admission, or None if it is of no known kind.

    data: the effect as the ballot's operation contains it.
    """
    try:
        effect = msgspec.convert([data], _EffectHolder, strict=True, builtin_types=(bytes,)).effect
    except msgspec.ValidationError:
        return None
    return None if isinstance(effect, Resume) else effect  # Only motions know it.
