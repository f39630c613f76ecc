"""The randomised functions for secret ballots, bound to the system's randomness as in a node."""

from functools import partial
from secrets import randbelow

from folkmoot_protocol.secret_ballots import elliptic_curve_group, threshold_encryption
from folkmoot_protocol.secret_ballots import shuffle as shuffling

secret = partial(elliptic_curve_group.draw_scalar, randbelow)
new_key = partial(threshold_encryption.create_ballot_key, chance=randbelow)
seal = partial(threshold_encryption.seal_vote, chance=randbelow)
seal_points = partial(threshold_encryption.seal_points, chance=randbelow)
take_turn = partial(threshold_encryption.take_turn, chance=randbelow)
shuffle = partial(shuffling.shuffle_rows, chance=randbelow)
