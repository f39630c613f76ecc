"""A laptop that was off while its council moved catches up with the new hall, which its roll does not list."""

import trio

from tests.support.replication.log_writing import (
    ADA,
    BARN,
    BEN,
    CLEO,
    add_epochs,
    comment,
    council_of,
    decide,
    replace_teller,
)
from tests.support.replication.memory_network import MINUTE, play
from tests.support.replication.small_caps import BYTES_BEFORE_GREETING, lower_caps


def assert_laptop_catches_up(folder, world, before):
    async def story(net):
        hall = await net.start(BARN, world.said)
        ben = await net.start(BEN, before)
        hall.host.connect(ben.host)
        await trio.sleep(3 * MINUTE)
        assert ben.count(world.council.id) == len(world.said)
        assert not ben.violations

    play(folder, story)


def test_it_may_lack_more_epochs_than_a_greeting_names(tmp_path):
    world = council_of(ADA, BEN)
    before = list(world.said)
    replace_teller(world, BARN, ADA, BEN)
    add_epochs(world, ADA, 63)
    assert_laptop_catches_up(tmp_path, world, before)


def test_it_may_lack_more_bytes_than_a_stranger_may_send(tmp_path):
    world = council_of(ADA, BEN)
    before = list(world.said)
    for number in range(12):
        comment(world, ADA, f"{number:5}" * 2000)
    replace_teller(world, BARN, ADA, BEN)
    with lower_caps({BYTES_BEFORE_GREETING: 100_000}):
        assert_laptop_catches_up(tmp_path, world, before)


def test_a_removed_laptop_does_not_block_the_hall_that_withholds_the_log(tmp_path):
    world = council_of(ADA, BEN, CLEO)
    id = world.council.id
    before = list(world.said)
    replace_teller(world, BARN, ADA, BEN, CLEO)
    known = len(world.said)
    decide(world, {"kind": "remove", "membership": world.council.head.persons()[BEN.key]}, ADA, CLEO)

    async def story(net):
        hall = await net.start(BARN, world.said[:known])
        ben = await net.start(BEN, before)
        ben.host.delay = 8  # The removal arrives between the hall's greeting and his answer.
        hall.host.connect(ben.host)
        await trio.sleep(5)
        await hall.submit(world.said[known:])
        await trio.sleep(MINUTE)
        assert ben.count(id) == len(before)
        assert not ben.violations

    play(tmp_path, story)
