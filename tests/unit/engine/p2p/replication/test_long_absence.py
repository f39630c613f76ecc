"""A laptop that was off while its council moved catches up with the new hall, which its roll does not list."""

import trio

from tests.support.replication.log_writing import ADA, BARN, BEN, add_epochs, comment, council_of, replace_teller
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
